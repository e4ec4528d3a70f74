//! Renders a page's HTML from the `index.html` template.

use std::collections::BTreeSet;

use anyhow::{Context, Result, ensure};

use super::Page;

/// The Open Graph image for link previews.
const PREVIEW_IMAGE: &str = "assets/preview.png";

/// Fills the template with the page's head and static content, adding preload links for the chunks in
/// `preloads`. Fails if the template lacks an expected marker.
pub fn render(
    template: &str,
    page: &Page,
    style: &str,
    preloads: &BTreeSet<String>,
    site: Option<&str>,
) -> Result<String> {
    let mut head = head(page, style, site);
    // Lessons defer their preloads; see src/ui/prerender.rs.
    let attribute = if page.path.starts_with("lesson/") { "data-later" } else { "rel" };
    for file in preloads {
        head.push_str(&format!(
            "<link {attribute}=\"preload\" href=\"{file}\" crossorigin=\"anonymous\" as=\"fetch\" \
             type=\"application/wasm\">\n"
        ));
    }
    if let Some(slug) = &page.lesson {
        head.push_str(&format!(
            "<link rel=\"preload\" href=\"lesson/{slug}/lesson.json\" crossorigin=\"anonymous\" as=\"fetch\">\n"
        ));
    }
    let template = if page.is_static { strip_scripts(template) } else { template.to_owned() };
    let html = replace_section(&template, "<!--page-->", "<!--/page-->", &head)?;
    let html = replace_section(&html, "<!--prose-->", "<!--/prose-->", &page.body)?;
    let html = replace_once(&html, "data-page=\"home\"", &format!("data-page=\"{}\"", page.id()))?;
    let html = replace_once(&html, "<base href=\"./\"", &format!("<base href=\"{}\"", page.relative_root()))?;
    let html = if page.fetches_cross_origin() { allow_cross_origin_fetch(&html)? } else { html };
    if page.id().starts_with("embed:") { make_embeddable(&html) } else { Ok(html) }
}

/// Makes the page load `style` first and defer its full stylesheet until the app requests it.
pub fn with_critical_styles(html: &str, style: &str) -> Result<String> {
    let link = "<link rel=\"stylesheet\"";
    replace_once(html, link, &format!("{link} href=\"{style}\">\n<link data-later=\"stylesheet\""))
}

/// Makes a static page run `script` before its first paint. The tag also names the start script in `template`,
/// because the service worker only caches pages that mention its own build.
pub fn with_static_script(html: &str, script: &str, template: &str) -> Result<String> {
    let build =
        template.split('"').find(|value| value.starts_with("start-")).context("no start script found")?;
    with_head(html, &format!("<script src=\"{script}\" data-build=\"{build}\"></script>"))
}

/// Makes the page load the JavaScript module `script`.
pub fn with_module(html: &str, script: &str) -> Result<String> {
    with_head(html, &format!("<script type=\"module\" src=\"{script}\"></script>"))
}

/// Adds `elements` to the end of the page's head.
pub fn with_head(html: &str, elements: &str) -> Result<String> {
    replace_once(html, "</head>", &format!("{elements}</head>"))
}

/// Adapts a page for embedding: links open outside the iframe, the iframe may size itself to its content
/// (CSS Box Sizing 4, §5.3), and the page may send results to the xAPI record store named in its URL.
fn make_embeddable(html: &str) -> Result<String> {
    let html = replace_once(html, "connect-src 'self'", "connect-src 'self' http: https:")?;
    let html = replace_once(&html, "<base ", "<base target=\"_blank\" ")?;
    let sizing_tag = "<meta name=\"responsive-embedded-sizing\" content=\"allow-origins=*\">\n";
    replace_once(&html, "<title>", &format!("{sizing_tag}<title>"))
}

/// Relaxes the Content Security Policy so that the page can fetch lessons from any origin.
fn allow_cross_origin_fetch(html: &str) -> Result<String> {
    replace_once(html, "connect-src 'self'", "connect-src 'self' https: http:")
}

/// Renders the 404 page. It does not load the app, because hosts serve it at arbitrary paths. Its links
/// are relative to `site` if given, and to the host's root otherwise.
pub fn not_found(template: &str, page: &Page, style: &str, site: Option<&str>) -> Result<String> {
    let filled = render(template, page, style, &BTreeSet::new(), site)?;
    let html = replace_once(&filled, "data-page=\"home\"", "data-page=\"missing\"")?;
    let base = site.map_or("/", base_path);
    replace_once(&html, "<base href=\"./\"", &format!("<base href=\"{base}\""))
}

fn head(page: &Page, style: &str, site: Option<&str>) -> String {
    let Page { title, description, .. } = page;
    // Link previews need an absolute URL, so the relative one is only a fallback.
    let image = site.map_or_else(
        || format!("{}{PREVIEW_IMAGE}", page.relative_root()),
        |site| format!("{site}{PREVIEW_IMAGE}"),
    );
    let url_tag = site.map_or_else(String::new, |site| {
        format!("<meta property=\"og:url\" content=\"{site}{}\">\n", page.path)
    });
    format!(
        "<title>{title}</title>\n\
        <meta name=\"description\" content=\"{description}\">\n\
        <meta property=\"og:type\" content=\"website\">\n\
        <meta property=\"og:site_name\" content=\"Faultline\">\n\
        <meta property=\"og:title\" content=\"{title}\">\n\
        <meta property=\"og:description\" content=\"{description}\">\n\
        {url_tag}\
        <meta property=\"og:image\" content=\"{image}\">\n\
        <meta property=\"og:image:width\" content=\"1200\">\n\
        <meta property=\"og:image:height\" content=\"630\">\n\
        <meta name=\"twitter:card\" content=\"summary_large_image\">\n\
        <link rel=\"stylesheet\" href=\"{style}\">\n",
    )
}

/// Removes script tags and their preload links. All scripts are external by now, so removing the tags is
/// enough.
fn strip_scripts(html: &str) -> String {
    let mut output = String::new();
    let mut rest = html;
    while let Some(start) = rest.find('<') {
        let end = rest[start..].find('>').map_or(rest.len(), |end| start + end + 1);
        let tag = &rest[start..end];
        output.push_str(&rest[..start]);
        let is_script = tag.starts_with("<script") || tag.starts_with("</script");
        if !is_script && !tag.contains("rel=\"modulepreload\"") && !tag.contains("rel=\"preload\"") {
            output.push_str(tag);
        }
        rest = &rest[end..];
    }
    output + rest
}

/// Returns the path of a URL: `/faultline/` for `https://example.org/faultline/`.
fn base_path(site: &str) -> &str {
    let host = site.find("://").map_or(0, |index| index + 3);
    site[host..].find('/').map_or("/", |index| &site[host + index..])
}

/// Replaces the `open` and `close` markers and everything between them with `new`.
fn replace_section(html: &str, open: &str, close: &str, new: &str) -> Result<String> {
    let (before, rest) = html.split_once(open).with_context(|| format!("index.html has no {open}"))?;
    let (_, after) = rest.split_once(close).with_context(|| format!("index.html has no {close}"))?;
    Ok(format!("{before}{new}{}", after.trim_start_matches('\n')))
}

fn replace_once(html: &str, old: &str, new: &str) -> Result<String> {
    ensure!(html.matches(old).count() == 1, "index.html must contain {old} exactly once");
    Ok(html.replacen(old, new, 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEMPLATE: &str = "<html data-page=\"home\"><base href=\"./\"><meta content=\"connect-src 'self'\">\n<!--page-->\n<title>x</title>\n\
        <!--/page-->\n<link rel=\"modulepreload\" href=\"./a.js\"><script type=\"module\" src=\"s.js\"></script>\
        <body>\n<!--prose-->\n<!--/prose-->\n</body></html>";

    fn lesson() -> Page {
        Page {
            path: "lesson/raft/".to_owned(),
            title: "Votes &amp; &quot;terms&quot;".to_owned(),
            description: "1 &lt; 2".to_owned(),
            body: "<main id=\"prose\">\n<h1>Votes</h1>\n</main>".to_owned(),
            ..Page::default()
        }
    }

    #[test]
    fn renders_head_content_and_base() {
        let preloads = BTreeSet::from(["raft-1.wasm".to_owned()]);
        let html = render(TEMPLATE, &lesson(), "style-1.css", &preloads, None).unwrap();
        assert!(html.contains("data-page=\"lesson:raft\""));
        assert!(html.contains("<base href=\"../../\">"));
        assert!(html.contains("<title>Votes &amp; &quot;terms&quot;</title>"));
        assert!(html.contains("content=\"1 &lt; 2\""));
        assert!(html.contains("<main id=\"prose\">\n<h1>Votes</h1>\n</main>"));
        assert!(html.contains("og:image\" content=\"../../assets/preview.png\""));
        assert!(html.contains(
            "<link data-later=\"preload\" href=\"raft-1.wasm\" crossorigin=\"anonymous\" as=\"fetch\""
        ));
        assert!(!html.contains("<!--") && !html.contains("<title>x"));
    }

    #[test]
    fn static_pages_do_not_load_the_app_and_name_their_build() {
        let template = TEMPLATE.replace("s.js", "start-1.js").replace("<body>", "</head><body>");
        let page = Page { path: "sandbox/".to_owned(), is_static: true, ..lesson() };
        let html = render(&template, &page, "s.css", &BTreeSet::new(), None).unwrap();
        assert!(!html.contains("<script"));
        let html = with_static_script(&html, "static-2.js", &template).unwrap();
        assert!(html.contains("<script src=\"static-2.js\" data-build=\"start-1.js\"></script></head>"));
    }

    #[test]
    fn preloads_the_lesson_if_there_is_one() {
        let html = |slug: Option<&str>| {
            let page = Page { lesson: slug.map(str::to_owned), ..Page::default() };
            render(TEMPLATE, &page, "s.css", &BTreeSet::new(), None).unwrap()
        };
        assert!(html(Some("raft")).contains("lesson/raft/lesson.json"));
        assert!(!html(None).contains("lesson.json"));
    }

    #[test]
    fn embeds_allow_framing() {
        let page = Page { path: "embed/free/raft/".to_owned(), ..lesson() };
        let html = render(TEMPLATE, &page, "s.css", &BTreeSet::new(), None).unwrap();
        assert!(html.contains("<base target=\"_blank\" href=\"../../../\">"));
        assert!(html.contains("connect-src 'self' http: https:"));
        assert!(html.contains("<meta name=\"responsive-embedded-sizing\" content=\"allow-origins=*\">"));
    }

    #[test]
    fn only_author_and_play_fetch_cross_origin() {
        let render_at = |path: &str| {
            let page = Page { path: path.to_owned(), ..lesson() };
            render(TEMPLATE, &page, "s.css", &BTreeSet::new(), None).unwrap()
        };
        assert!(
            ["play/", "author/"].iter().all(|path| render_at(path).contains("connect-src 'self' https:"))
        );
        assert!(!render_at("lesson/raft/").contains("https:"));
    }

    #[test]
    fn site_url_makes_previews_absolute() {
        let html =
            render(TEMPLATE, &lesson(), "s.css", &BTreeSet::new(), Some("https://example.org/f/")).unwrap();
        assert!(html.contains("og:image\" content=\"https://example.org/f/assets/preview.png\""));
        assert!(html.contains("og:url\" content=\"https://example.org/f/lesson/raft/\""));
    }

    #[test]
    fn not_found_page_does_not_load_the_app() {
        let page = Page { is_static: true, ..Page::default() };
        let html = not_found(TEMPLATE, &page, "s.css", Some("https://example.org/f/")).unwrap();
        assert!(html.contains("<base href=\"/f/\">") && html.contains("data-page=\"missing\""));
        assert!(!html.contains("<script") && !html.contains("preload"));
        assert!(not_found(TEMPLATE, &page, "s.css", None).unwrap().contains("<base href=\"/\">"));
    }

    #[test]
    fn rejects_template_without_markers() {
        assert!(render("<html></html>", &lesson(), "s.css", &BTreeSet::new(), None).is_err());
    }
}
