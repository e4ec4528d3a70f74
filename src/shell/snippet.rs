//! The text that puts a lesson, its picture or free play into somebody else's page.

use faultline_lessons::runner::Screen;

use crate::address::Theme;
use crate::session::Part;

/// What is put there.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Snippet {
    /// The site's address, with a slash at its end.
    pub site: String,
    /// The folder among the embeds: `lost-message`, `free/raft`.
    pub slug: String,
    /// What a screen reader calls it.
    pub title: String,
    /// The picture alone.
    pub picture: bool,
    /// The lesson screen to open.
    pub step: Option<Screen>,
    /// A whole run, as a link has it.
    pub run: Option<String>,
    pub theme: Theme,
    pub hidden: Vec<Part>,
    /// Whether what is `hidden` is still there, out of use.
    pub locked: bool,
    /// `None` is English.
    pub language: Option<String>,
    /// How wide it is at most, pixels; `None` is as wide as its place.
    pub width: Option<u32>,
}

/// The form of the text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Form {
    #[default]
    Html,
    /// JSX, as Docusaurus takes it in its pages.
    Mdx,
    Link,
}

impl Snippet {
    /// How high its frame is, pixels, until the embed has told the page around it what it wants.
    pub fn height(&self) -> u32 {
        if self.picture { 440 } else { 560 }
    }

    /// The address of the embed.
    pub fn address(&self) -> String {
        let hidden = Part::ALL.iter().filter(|(_, part)| self.hidden.contains(part));
        let hidden: Vec<_> = hidden.map(|(word, _)| *word).collect();
        let query: Vec<String> = [
            (self.picture && !self.slug.starts_with("free/")).then(|| "show=stage".to_owned()),
            self.step.map(|step| format!("step={}", step.to_parameter())),
            (self.theme != Theme::Auto).then(|| format!("theme={}", self.theme.word())),
            (!hidden.is_empty())
                .then(|| format!("{}={}", if self.locked { "lock" } else { "hide" }, hidden.join(","))),
            self.language.as_ref().map(|language| format!("lang={language}")),
        ]
        .into_iter()
        .flatten()
        .collect();
        let query = if query.is_empty() { String::new() } else { format!("?{}", query.join("&")) };
        let run = self.run.as_ref().map(|run| format!("#s={run}")).unwrap_or_default();
        format!("{}embed/{}/{query}{run}", self.site, self.slug)
    }

    /// The frame's style. Browsers that know `frame-sizing` make the frame as high as the embed wants.
    pub fn style(&self) -> String {
        let width = self.width.map(|width| format!("max-width:{width}px;")).unwrap_or_default();
        format!("border:0;{width}height:auto;min-height:{}px;frame-sizing:content-height", self.height())
    }

    /// What is copied.
    pub fn text(&self, form: Form) -> String {
        let (address, title, height) = (escape(&self.address()), escape(&self.title), self.height());
        let width = self.width.map(|width| format!("maxWidth: {width}, ")).unwrap_or_default();
        match form {
            Form::Html => format!(
                "<iframe src=\"{address}\" title=\"{title}\" width=\"100%\" height=\"{height}\" loading=\"lazy\" \
                 style=\"{}\"></iframe>",
                self.style()
            ),
            Form::Mdx => format!(
                "<iframe src=\"{address}\" title=\"{title}\" width=\"100%\" height=\"{height}\" loading=\"lazy\" \
                 style={{{{border: 0, {width}height: 'auto', minHeight: {height}, frameSizing: 'content-height'}}}} />"
            ),
            Form::Link => self.address(),
        }
    }
}

/// For attributes in double quotes. An author's lesson may have any title.
fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn snippet() -> Snippet {
        Snippet {
            site: "https://a.example/f/".to_owned(),
            slug: "lost-message".to_owned(),
            title: "\"Lost\" & <found>".to_owned(),
            ..Snippet::default()
        }
    }

    #[test]
    fn nothing_stands_in_an_address_that_is_so_anyway() {
        assert_eq!(snippet().address(), "https://a.example/f/embed/lost-message/");
        let chosen = Snippet {
            picture: true,
            step: Some(Screen::Step(2)),
            theme: Theme::Dark,
            hidden: vec![Part::Share, Part::Hints],
            run: Some("AbC".to_owned()),
            ..snippet()
        };
        assert_eq!(
            chosen.address(),
            "https://a.example/f/embed/lost-message/?show=stage&step=3&theme=dark&hide=hints,share#s=AbC"
        );
        let free = Snippet { slug: "free/raft".to_owned(), picture: true, ..snippet() };
        assert_eq!(free.address(), "https://a.example/f/embed/free/raft/");
    }

    #[test]
    fn language_width_and_locks_go_along() {
        let chosen = Snippet {
            language: Some("es".to_owned()),
            width: Some(700),
            locked: true,
            hidden: vec![Part::Hints],
            ..snippet()
        };
        assert!(chosen.address().ends_with("/?lock=hints&lang=es"));
        assert!(chosen.text(Form::Html).contains("max-width:700px;"));
        assert!(chosen.text(Form::Mdx).contains("maxWidth: 700,"));
    }

    #[test]
    fn a_title_stays_a_title() {
        for form in [Form::Html, Form::Mdx] {
            let text = snippet().text(form);
            assert!(text.contains("title=\"&quot;Lost&quot; &amp; &lt;found&gt;\" width"), "{text}");
            assert_eq!(text.matches('>').count(), if form == Form::Html { 2 } else { 1 });
        }
    }
}
