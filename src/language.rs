//! In which language the page speaks: English, or another one whose words are in `assets/language/`.

use crate::ui::*;

/// The languages that there are beside English, as addresses and files name them.
const OTHERS: [&str; 1] = ["es"];
/// Where the choice is kept.
const KEY: &str = "faultline.language";

/// Whether the page can speak it.
pub fn is_spoken(language: &str) -> bool {
    language == "en" || OTHERS.contains(&language)
}

/// Has the page speak the language that its address asks for, else the one of the last visit. What is `embedded` speaks
/// as its host says, and changes nothing for other pages.
pub fn speak(asked: Option<&str>, embedded: bool) {
    let storage = window().local_storage().ok().flatten().filter(|_| !embedded);
    let kept = storage.as_ref().and_then(|storage| storage.get_item(KEY).ok().flatten());
    if let (Some(storage), Some(asked)) = (&storage, asked) {
        let _ = storage.set_item(KEY, asked);
    }
    let wanted = asked.map(str::to_owned).or(kept);
    let Some(language) = wanted.filter(|language| OTHERS.contains(&&**language)) else { return };
    let script = document().create_element("script");
    let (Some(page), Ok(script)) = (document().document_element(), script) else { return };
    // Where any of this fails the page goes on in English.
    let _ = page.set_attribute("lang", &language);
    let _ = script.set_attribute("type", "module");
    let _ = script.set_attribute("src", "assets/language/language.js");
    let _ = page.append_child(&script);
}

/// The language of the page if it is not English.
pub fn other() -> Option<String> {
    let language = document().document_element()?.get_attribute("lang")?;
    OTHERS.contains(&&*language).then_some(language)
}
