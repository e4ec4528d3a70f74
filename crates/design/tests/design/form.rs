use faultline_design::form::{Control, fields};
use faultline_design::{Kind, document, edit::BLANK, relevant_settings};
use faultline_system::{EXAMPLE, SystemFile};

use crate::{graph, parse};

#[test]
fn every_setting_has_help_and_accepts_what_the_form_shows() {
    let (schema, data) = (SystemFile::schema(), document::read(EXAMPLE));
    let (graph, original) = (graph(EXAMPLE), parse(EXAMPLE));
    let first = |kind| graph.components.iter().find(|it| it.kind == kind).unwrap().path(&[]);
    let mut forms = Vec::from(Kind::ALL.map(|kind| (kind.definition(), first(kind))));
    forms.extend([
        ("Call", vec!["services", "web", "calls", "1"]),
        ("Objectives", vec!["objectives"]),
        ("", vec![]),
    ]);
    for (definition, owner) in forms {
        let owner: Vec<String> = owner.into_iter().map(str::to_owned).collect();
        let (fields, mut text) = (fields(&schema, definition), EXAMPLE.to_owned());
        assert!(fields[0].is_common && fields.is_sorted_by_key(|field| !field.is_common), "{definition}");
        // Giving any setting of `autoscale` turns it on.
        for field in fields.iter().filter(|field| !field.key.starts_with("autoscale")) {
            assert!(!field.help.is_empty(), "{definition}.{}", field.key);
            let shown = Some(field.read(&data, &owner)).filter(|it| !it.is_empty());
            text = field.write(&text, &owner, &shown.unwrap_or(field.default.clone())).unwrap();
        }
        let (text, _) = faultline_design::edit::tidy(BLANK, text).unwrap();
        assert_eq!(parse(&text).file(), original.file(), "{definition}");
    }
}

#[test]
fn a_nested_setting_comes_and_goes_with_its_mapping() {
    let (fields, owner) =
        (fields(&SystemFile::schema(), "Service"), ["services".to_owned(), "web".to_owned()]);
    let field = |key| fields.iter().find(|field| field.key == key).unwrap();
    assert_eq!(field("queue.overflow").control, Control::Choice(vec!["reject".into(), "drop".into()]));
    let text = field("autoscale.max").write(BLANK, &owner, " 5 ").unwrap();
    assert_eq!(parse(&text).machine_count(), 5);
    assert_eq!(field("autoscale.max").write(&text, &owner, "").unwrap(), BLANK);
}

#[test]
fn a_bare_number_gets_a_unit_and_a_word_gets_a_useful_error() {
    let (fields, owner) =
        (fields(&SystemFile::schema(), "Call"), ["clients", "users", "calls", "0"].map(String::from));
    let write =
        |key, entered| fields.iter().find(|it| it.key == key).unwrap().write(BLANK, &owner, entered).unwrap();
    assert!(write("timeout", "100").contains("timeout: 100ms"));
    assert!(write("budget", "10").contains("budget: 10%"));
    let error = faultline_system::System::parse(&write("breaker", "yes")).unwrap_err();
    assert!(error.message.contains("1000"), "{error}");
}

#[test]
fn one_of_several_calls_can_be_made_optional_without_unfolding() {
    let graph = graph(EXAMPLE);
    let is_offered = |name| relevant_settings(&graph, graph.get(name).unwrap(), 0).contains(&"optional");
    assert_eq!(["web", "lb"].map(is_offered), [true, false]);
}
