//! Lookups against an installed catalog.

use faultline_i18n::{Catalog, tr, translate, trn, untranslated};

/// Encodes sorted `(message, translation)` pairs as a `.mo` file.
fn encode(entries: &[(&str, &str)]) -> &'static [u8] {
    let count = entries.len() as u32;
    let mut words = vec![0x9504_12de, 0, count, 28, 28 + 8 * count, 0, 0];
    let mut strings = Vec::new();
    for text in entries.iter().map(|entry| entry.0).chain(entries.iter().map(|entry| entry.1)) {
        words.extend([text.len() as u32, 28 + 16 * count + strings.len() as u32]);
        strings.extend(text.bytes().chain([0]));
    }
    words.into_iter().flat_map(u32::to_le_bytes).chain(strings).collect::<Vec<_>>().leak()
}

fn spanish() -> &'static [u8] {
    encode(&[
        ("", "Language: es"),
        ("Play", "Reproducir"),
        ("{node}'s {timer} timer fires", "vence el temporizador {timer} de {node}"),
        ("{n} server\0{n} servers", "un servidor\0{n} servidores"),
    ])
}

fn install_spanish() {
    Catalog::from_mo(spanish()).expect("the catalog is valid").install();
}

#[test]
fn translations_can_reorder_placeholders() {
    install_spanish();
    let node = "S1";
    assert_eq!(tr!("{node}'s {timer} timer fires", timer = "ping"), "vence el temporizador ping de S1");
    assert_eq!(tr!("Play"), "Reproducir");
}

#[test]
fn untranslated_suspends_the_catalog() {
    install_spanish();
    assert_eq!(untranslated(|| tr!("Play")), "Play");
    assert_eq!(untranslated(|| trn!("{n} server", "{n} servers", 2)), "2 servers");
    assert_eq!(tr!("Play"), "Reproducir");
}

#[test]
fn count_selects_the_plural_form() {
    install_spanish();
    let forms = [0, 1, 2].map(|count| trn!("{n} server", "{n} servers", count));
    assert_eq!(forms, ["0 servidores", "un servidor", "2 servidores"]);
}

#[test]
fn missing_messages_fall_back_to_english() {
    install_spanish();
    let ratio = 0.25;
    assert_eq!(tr!("{{{ratio:.3}}} ½ {ratio:.3}"), "{0.250} ½ 0.250");
    assert_eq!(trn!("one vote", "{n} votes", 1), "one vote");
    assert_eq!(translate(""), "");
}

#[test]
fn malformed_catalogs_are_rejected() {
    // The final byte is a terminator that is never read.
    for length in 0..spanish().len() - 1 {
        assert!(Catalog::from_mo(&spanish()[..length]).is_none(), "truncated to {length} bytes");
    }
    assert!(Catalog::from_mo(b"<!doctype html><title>Not found</title>").is_none());
    assert!(Catalog::from_mo(encode(&[("b", "1"), ("a", "2")])).is_none());
}
