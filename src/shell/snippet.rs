//! Generates the code that embeds a lesson, its stage or a sandbox in another page.

use faultline_model::text::escape;
use faultline_player::runner::Screen;

use crate::session::Feature;
use crate::ui::widgets::Theme;

/// The settings of an embed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Snippet {
    /// The site's base URL, with a trailing slash.
    pub site: String,
    /// The path under `embed/`, such as `message-loss` or `free/raft`.
    pub slug: String,
    /// The iframe's accessible title.
    pub title: String,
    /// Whether to show only the stage, without the lesson text. The UI calls this "Diagram only".
    pub diagram_only: bool,
    /// The lesson screen to open.
    pub step: Option<Screen>,
    /// The run to open, encoded as in a share link.
    pub run: Option<String>,
    pub theme: Theme,
    pub hidden: Vec<Feature>,
    /// Whether the `hidden` features are shown as locked instead of removed.
    pub locked: bool,
    /// The language code, or `None` for English.
    pub language: Option<String>,
    /// The maximum width in pixels, or `None` to fill the container.
    pub width: Option<u32>,
}

/// The syntax of the embed code.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SnippetFormat {
    #[default]
    Html,
    /// JSX, for Docusaurus pages.
    Mdx,
    Link,
}

impl Snippet {
    /// Returns the iframe's initial height in pixels, used until the embed reports its preferred height.
    pub fn height(&self) -> u32 {
        if self.diagram_only { 440 } else { 560 }
    }

    /// Returns the embed's URL.
    pub fn url(&self) -> String {
        let hidden = Feature::ALL.iter().filter(|(_, feature)| self.hidden.contains(feature));
        let hidden: Vec<_> = hidden.map(|(name, _)| *name).collect();
        let query: Vec<String> = [
            (self.diagram_only && !self.slug.starts_with("free/")).then(|| "show=stage".to_owned()),
            self.step.map(|step| format!("step={}", step.to_parameter())),
            (self.theme != Theme::Auto).then(|| format!("theme={}", self.theme.name())),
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

    /// Returns the iframe's inline style. Browsers that support `frame-sizing` fit the height to the content.
    pub fn style(&self) -> String {
        let width = self.width.map(|width| format!("max-width:{width}px;")).unwrap_or_default();
        format!("border:0;{width}height:auto;min-height:{}px;frame-sizing:content-height", self.height())
    }

    /// Returns the embed code in the given format.
    pub fn render(&self, format: SnippetFormat) -> String {
        let (url, title, height) = (escape(&self.url()), escape(&self.title), self.height());
        let width = self.width.map(|width| format!("maxWidth: {width}, ")).unwrap_or_default();
        match format {
            SnippetFormat::Html => format!(
                "<iframe src=\"{url}\" title=\"{title}\" width=\"100%\" height=\"{height}\" loading=\"lazy\" \
                 style=\"{}\"></iframe>",
                self.style()
            ),
            SnippetFormat::Mdx => format!(
                "<iframe src=\"{url}\" title=\"{title}\" width=\"100%\" height=\"{height}\" loading=\"lazy\" \
                 style={{{{border: 0, {width}height: 'auto', minHeight: {height}, frameSizing: 'content-height'}}}} />"
            ),
            SnippetFormat::Link => self.url(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn snippet() -> Snippet {
        Snippet {
            site: "https://a.example/f/".to_owned(),
            slug: "message-loss".to_owned(),
            title: "\"Lost\" & <found>".to_owned(),
            ..Snippet::default()
        }
    }

    #[test]
    fn url_omits_defaults() {
        assert_eq!(snippet().url(), "https://a.example/f/embed/message-loss/");
        let custom = Snippet {
            diagram_only: true,
            step: Some(Screen::Step(2)),
            theme: Theme::Dark,
            hidden: vec![Feature::Share, Feature::Hints],
            run: Some("AbC".to_owned()),
            ..snippet()
        };
        assert_eq!(
            custom.url(),
            "https://a.example/f/embed/message-loss/?show=stage&step=3&theme=dark&hide=hints,share#s=AbC"
        );
        let sandbox = Snippet { slug: "free/raft".to_owned(), diagram_only: true, ..snippet() };
        assert_eq!(sandbox.url(), "https://a.example/f/embed/free/raft/");
    }

    #[test]
    fn includes_language_width_and_locks() {
        let custom = Snippet {
            language: Some("es".to_owned()),
            width: Some(700),
            locked: true,
            hidden: vec![Feature::Hints],
            ..snippet()
        };
        assert!(custom.url().ends_with("/?lock=hints&lang=es"));
        assert!(custom.render(SnippetFormat::Html).contains("max-width:700px;"));
        assert!(custom.render(SnippetFormat::Mdx).contains("maxWidth: 700,"));
    }

    #[test]
    fn escapes_title() {
        for format in [SnippetFormat::Html, SnippetFormat::Mdx] {
            let text = snippet().render(format);
            assert!(text.contains("title=\"&quot;Lost&quot; &amp; &lt;found&gt;\" width"), "{text}");
            assert_eq!(text.matches('>').count(), if format == SnippetFormat::Html { 2 } else { 1 });
        }
    }
}
