//! The pages of the design problems, and the embed of a design.

use faultline_course::find_lesson;
use faultline_model::text::escape;
use faultline_system::Problem;

use super::Page;

/// Returns the pages. Their content is the fallback for browsers that can't run the app, followed by the course
/// `outline`, from which the app gets the lessons' titles.
pub(super) fn pages(outline: &str) -> Vec<Page> {
    let problem_page = |Problem { slug, title, brief, lessons, .. }| {
        let link = |slug: &String| {
            Some(format!("<li><a href=\"lesson/{slug}/\">{}</a></li>\n", escape(find_lesson(slug)?.1.title)))
        };
        let lessons: String = lessons.iter().filter_map(link).collect();
        let html = format!("<ul>\n{lessons}</ul>\n{outline}");
        page(format!("design/{slug}/"), &title, brief, &html)
    };
    let summary = "A simulated system of services, caches, queues and databases.".to_owned();
    Problem::all()
        .map(problem_page)
        .chain([page("embed/design/".to_owned(), "A system design", summary, "")])
        .collect()
}

fn page(path: String, title: &str, description: String, html: &str) -> Page {
    Page {
        path,
        title: format!("{title} · Faultline"),
        html: format!("<h1>{}</h1>\n<p>{}</p>\n{html}", escape(title), escape(&description)),
        description,
        protocol: None,
        data: vec![],
    }
}

#[cfg(test)]
mod tests {
    use faultline_course::LearningPath;

    #[test]
    fn the_interview_path_leads_to_the_first_problem() {
        assert_eq!(super::pages("")[0].path, LearningPath::FIRST_PROBLEM_URL);
    }
}
