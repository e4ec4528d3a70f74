//! The list of pages in the site.

use anyhow::{Result, anyhow};
use faultline_homework::{Assignment, Item, Options};

use super::{Page, design, guide, lab};

/// Returns every page of the site. Fails if a lesson does not compile.
pub fn all_pages() -> Result<Vec<Page>> {
    let sources = faultline_lessons::pages(encode_assignment).map_err(|error| anyhow!("{error}"))?;
    let designs = design::pages(sources.iter().find(|it| it.path == "design/").map_or("", |it| &it.html));
    let to_page = |source: faultline_lessons::PageSource| Page {
        path: source.path,
        title: source.title,
        description: source.description,
        body_html: source.html,
        protocol: source.protocol,
        files: source.data,
    };
    Ok(sources.into_iter().map(to_page).chain([guide::page()?]).chain(lab::pages()).chain(designs).collect())
}

/// Implements [`faultline_lessons::EncodeAssignment`].
fn encode_assignment(title: &str, items: &[(String, u32)]) -> Option<String> {
    let parse = |(item, points): &(String, u32)| Some((item.parse::<Item>().ok()?, *points));
    let weighted: Vec<_> = items.iter().map(parse).collect::<Option<_>>()?;
    let items = weighted.iter().map(|(item, _)| item.clone()).collect();
    let options = Options { weights: weighted.into_iter().collect(), ..Options::default() };
    Some(Assignment::with_options(title, items, options).ok()?.to_link())
}

#[cfg(test)]
mod tests {
    use faultline_lab::exercise::builtin;

    use super::*;

    #[test]
    fn every_week_of_the_plan_links_to_a_valid_assignment() {
        let page = all_pages().unwrap().into_iter().find(|page| page.path == "teach/").unwrap();
        // The weeks of each translation follow the English ones.
        let weeks: Vec<&str> = page.body_html.split("<li id=\"week-").skip(1).collect();
        assert!(weeks.len() >= 12);
        for week in weeks {
            let week = week.split("</div></li>").next().unwrap();
            let assignment = |path: &str| {
                let (_, rest) =
                    week.split_once(&format!("href=\"{path}")).unwrap_or_else(|| panic!("{week}"));
                Assignment::from_link(&rest.split('"').next().unwrap().replace("&amp;", "&")).unwrap()
            };
            let posted = assignment("homework/");
            assert_eq!(posted, assignment("homework/new/"));
            for item in posted.items() {
                let line = week
                    .split("<li>")
                    .find(|line| line.contains(&format!("/{}/\"", item.slug())) && line.contains(" pt"));
                assert!(
                    line.unwrap().contains(&format!(" · {} pt", posted.weight(item))),
                    "{item}: {line:?}"
                );
                assert_eq!(item.is_exercise(), posted.weight(item) > 2, "{item}");
                if let Item::Exercise(slug) = item {
                    let title =
                        builtin(slug).unwrap_or_else(|| panic!("no exercise {slug}")).exercise().title;
                    assert!(week.contains(&format!(">{title}</a>")), "the title of {slug} is {title}");
                }
            }
        }
    }
}
