use faultline_model::Cast;

use super::*;

fn parse(json: &str) -> Result<Predicate, String> {
    serde_json::from_str(json).map_err(|error| error.to_string())
}

#[test]
fn every_kind_round_trips() {
    for json in [
        r#"{"role":"leader"}"#,
        r#"{"role":"leader","count":2}"#,
        r#"{"role":"leader","at-least":2}"#,
        r#"{"role":"leader","at-least":1,"at-most":2}"#,
        r#"{"field":{"node":"A","path":"decided","is":"attack"}}"#,
        r#"{"field":{"node":"A","path":"log.len","less-than":"3"}}"#,
        r#"{"violated":"election-safety"}"#,
        r#"{"holds":"election-safety"}"#,
        r#"{"operation":{"process":"C1","call":"write x=1","result":"ok"}}"#,
        r#"{"fault":"crash","at-least":0,"at-most":1}"#,
        r#"{"in-flight":{"from":"S1","to":"S3","kind":"Vote"}}"#,
        r#"{"quiet":true}"#,
        r#"{"before":"2s"}"#,
        r#"{"after":"150ms"}"#,
        r#"{"all":[{"quiet":true},{"any":[{"role":"leader"},{"not":{"role":"candidate"}}]}]}"#,
        r#"{"then":[{"role":"leader"},{"role":"leader","count":0}]}"#,
    ] {
        let predicate = parse(json).unwrap_or_else(|error| panic!("{json}: {error}"));
        assert_eq!(serde_json::to_string(&predicate).unwrap(), json);
        assert_eq!(parse(json), Ok(predicate));
    }
    assert_eq!(parse(r#"{"quiet":false}"#), Ok(Predicate::Not(Box::new(Predicate::Quiet))));
    let number = parse(r#"{"field":{"node":"A","path":"term","is":3}}"#);
    assert_eq!(number, parse(r#"{"field":{"node":"A","path":"term","is":"3"}}"#));
}

#[test]
fn rejects_malformed_predicates() {
    for (json, message) in [
        ("{}", "a goal needs one of these keys: role, field"),
        (r#"{"count":2}"#, "a goal needs one of these keys"),
        (r#"{"role":"leader","quiet":true}"#, "`role` and `quiet` can't be used in the same goal"),
        (r#"{"quiet":true,"count":2}"#, "apply to `role`, `operation` and `fault`, not to `quiet`"),
        (r#"{"role":"leader","count":2,"at-most":3}"#, "use either `count`"),
        (r#"{"role":"leader","at-least":3,"at-most":2}"#, "must not exceed `at-most`"),
        (r#"{"field":{"node":"A","path":"x"}}"#, "exactly one of: is, is-not"),
        (r#"{"field":{"node":"A","path":"x","is":1,"at-most":2}}"#, "exactly one of: is, is-not"),
        (r#"{"field":{"node":"A","is":1}}"#, "missing field `path`"),
        (r#"{"before":"2"}"#, "found `2`"),
        (r#"{"fault":"crahs"}"#, "unknown fault `crahs`; expected `any` or one of: deliver"),
        (r#"{"all":[]}"#, "`all` must not be empty"),
        (r#"{"then":[]}"#, "`then` must not be empty"),
        (r#"{"rol":"leader"}"#, "unknown field `rol`, expected one of `role`"),
        (r#"{"all":[{"rol":"leader"}]}"#, "unknown field `rol`"),
    ] {
        let error = parse(json).expect_err(json);
        assert!(error.contains(message), "{json}: {error}");
    }
}

#[test]
fn enforces_depth_and_size_limits() {
    let nest =
        |depth: usize| format!("{}{}{}", r#"{"not":"#.repeat(depth), r#"{"quiet":true}"#, "}".repeat(depth));
    assert!(parse(&nest(Predicate::MAX_DEPTH - 1)).is_ok());
    assert!(parse(&nest(Predicate::MAX_DEPTH)).unwrap_err().contains("12 levels of nesting"));
    assert!(parse(&nest(100_000)).is_err());
    let wide = |parts: usize| format!(r#"{{"all":[{}]}}"#, vec![r#"{"quiet":true}"#; parts].join(","));
    assert!(parse(&wide(Predicate::MAX_PARTS - 1)).is_ok());
    assert!(parse(&wide(Predicate::MAX_PARTS)).unwrap_err().contains("200 parts"));
}

#[test]
fn describes_predicates_as_sentences() {
    let cast = Cast::servers_and_clients(3, 1);
    for (json, sentence) in [
        (r#"{"role":"leader"}"#, "At least one node is leader"),
        (r#"{"role":"leader","count":0}"#, "No node is leader"),
        (r#"{"role":"leader","count":1}"#, "Exactly one node is leader"),
        (r#"{"role":"leader","count":2}"#, "Exactly 2 nodes have the role leader"),
        (r#"{"role":"leader","at-least":2,"at-most":3}"#, "2 to 3 nodes have the role leader"),
        (r#"{"field":{"node":"s1","path":"log.3.term","at-least":2}}"#, "S1’s log.3.term is at least 2"),
        (r#"{"field":{"node":"C1","path":"operation","is":"open"}}"#, "C1’s last operation is open"),
        (
            r#"{"operation":{"process":"c1","call":"write x=1","result":"ok"}}"#,
            "An operation “write x=1” by C1 is completed with result “ok”",
        ),
        (r#"{"operation":{"result":"open"},"count":2}"#, "Exactly 2 operations are pending"),
        (r#"{"operation":{}}"#, "An operation is invoked"),
        (r#"{"fault":"crash"}"#, "At least 1 “crash” fault is injected"),
        (r#"{"fault":"any","at-most":2}"#, "At most 2 faults are injected"),
        (r#"{"fault":"drop","count":0}"#, "No “drop” fault is injected"),
        (r#"{"in-flight":{"from":"S1","kind":"AppendEntries"}}"#, "An AppendEntries from S1 is in flight"),
        (r#"{"in-flight":{}}"#, "A message is in flight"),
        (r#"{"quiet":true}"#, "Nothing is in flight or pending"),
        (r#"{"before":"2s"}"#, "The time is before 2s"),
        (
            r#"{"all":[{"violated":"x"},{"any":[{"quiet":true},{"after":"1s"}]},{"holds":"y"}]}"#,
            "Property x is violated, (either nothing is in flight or pending or the time is 1s or later), \
             and property y holds",
        ),
        (r#"{"not":{"holds":"y"}}"#, "It is not the case that property y holds"),
    ] {
        assert_eq!(parse(json).unwrap().describe(&cast), sentence, "{json}");
    }
}

#[test]
fn schema_lists_predicate_keys() {
    let schema = serde_json::to_value(schemars::schema_for!(Predicate)).unwrap();
    let keys: Vec<&String> = schema["properties"].as_object().unwrap().keys().collect();
    for key in ["role", "field", "in-flight", "then", "at-least"] {
        assert!(keys.iter().any(|name| *name == key), "{key}: {schema:#}");
    }
    assert_eq!(schema["additionalProperties"], serde_json::json!(false));
}
