//! The drawings of the cast, each a body and a face on a 96 × 96 grid.
//!
//! `style/scene.css` defines the classes. `h`, `l` and `d` fill with the hue and its light and dark tones;
//! `sh`, `sl` and `sd` stroke with them, `sk` with the ink of a face, and `si` with the theme's ink.

use std::fmt::Write;

use faultline_model::{Body, Hue};

use crate::Face;
use crate::svg::hue_name;

/// The share of its square's height that a server's drawing takes. Most other drawings are a little taller.
pub(crate) const MACHINE_SHARE: f64 = 82.0 / 96.0;

/// Returns a self-contained `<svg>` element of `size` × `size` pixels, hidden from screen readers.
pub fn svg(body: Body, face: Face, hue: Hue, size: u32) -> String {
    let mut svg = format!(
        r#"<svg class="scene" viewBox="0 0 96 96" width="{size}" height="{size}" aria-hidden="true"><g class="art" data-hue="{}">"#,
        hue_name(hue)
    );
    draw(&mut svg, body, face);
    svg + "</g></svg>"
}

/// Appends the markup for a drawing.
pub(crate) fn draw(out: &mut String, body: Body, face: Face) {
    if body == Body::Crowd {
        for (person, transform) in
            [(Body::Bo, "-8 12)scale(.66"), (Body::Cleo, "40 12)scale(.66"), (Body::Ana, "12 24)scale(.75")]
        {
            let _ = write!(out, r#"<g transform="translate({transform})">"#);
            draw(out, person, face);
            out.push_str("</g>");
        }
        return;
    }
    let (shape, face_y) = shape(body);
    if body == Body::Door {
        return out.push_str(shape);
    }
    let is_person = matches!(body, Body::Ana | Body::Bo | Body::Cleo);
    let (eyes, features) = features(face);
    let _ = write!(
        out,
        r#"{shape}<g transform="translate(48 {face_y}){}">{}{features}</g>"#,
        if is_person { "scale(.85)" } else { "" },
        if eyes { r#"<path class="sk" stroke-width="6" d="M-9-3h0M9-3h0"/>"# } else { "" },
    );
}

/// Returns whether the face has round eyes, and its other features, centered on the origin.
fn features(face: Face) -> (bool, &'static str) {
    match face {
        Face::Fine => (true, r#"<path class="sk" d="M-5 5q5 5 10 0"/>"#),
        Face::Busy => (true, r#"<path class="sk" d="M-4 7h8"/>"#),
        Face::Worried => (true, r#"<path class="sk" d="M-5 9q5-5 10 0M-13-8l7-3M13-8l-7-3"/>"#),
        Face::Lying => (true, r#"<path class="sk" d="M-14-10l8 3M14-10l-8 3M-6 6q7 4 12-2"/>"#),
        Face::Overloaded => (
            false,
            r#"<path class="sk" d="M-12-7l6 4-6 4M12-7l-6 4 6 4M-8 8l4-3 4 3 4-3 4 3"/><path class="sweat" d="M19-15q6 8 0 10q-6-2 0-10"/>"#,
        ),
        Face::Crashed => (false, r#"<path class="sk" d="M-12-6l6 6M-6-6l-6 6M6-6l6 6M12-6l-6 6M-4 8h8"/>"#),
        Face::Paused => (
            false,
            r#"<path class="sk" d="M-13-2q4 4 8 0M5-2q4 4 8 0"/><path class="sk" stroke-width="5" d="M0 7h0"/>"#,
        ),
    }
}

macro_rules! person {
    ($skin:literal, $behind:literal, $hair:literal) => {
        concat!(
            $behind,
            r#"<path class="h" d="M16 92q0-26 32-26t32 26z"/><g class=""#,
            $skin,
            r#""><rect x="41" y="56" width="14" height="16" rx="7"/><circle cx="48" cy="38" r="24"/></g>"#,
            $hair
        )
    };
}

/// Returns a body's markup and the y coordinate of its face.
fn shape(body: Body) -> (&'static str, u8) {
    match body {
        Body::Server => (
            r#"<rect class="h" x="17" y="8" width="62" height="82" rx="13"/><rect class="l" x="23" y="14" width="50" height="38" rx="9"/><path class="sd" stroke-width="10" d="M28 63h40M28 78h40"/><path class="led" d="M66 63h0M66 78h0"/><path class="sh" d="M29 63h16M29 78h10"/>"#,
            33,
        ),
        Body::Database => (
            r#"<path class="h" d="M14 21v54c0 8 15 15 34 15s34-7 34-15V21z"/><path class="l" d="M14 23v30c0 8 15 15 34 15s34-7 34-15V23z"/><ellipse class="h" cx="48" cy="21" rx="34" ry="14"/><ellipse class="d" cx="48" cy="20" rx="25" ry="8" opacity=".45"/><path class="sd" d="M15 66c3 7 16 13 33 13s30-6 33-13"/>"#,
            50,
        ),
        Body::Cache => (
            r#"<path class="sd" stroke-width="6" d="M32 8v80M48 8v80M64 8v80M8 32h80M8 48h80M8 64h80"/><rect class="h" x="15" y="15" width="66" height="66" rx="15"/><rect class="l" x="23" y="23" width="50" height="50" rx="10"/><path class="d" d="M51 25l-9 11h6l-3 8 10-12h-6z"/>"#,
            57,
        ),
        Body::Balancer => (
            r#"<path class="sd" stroke-width="5" d="M48 56v28M48 62q-30 0-30 22M48 62q30 0 30 22"/><path class="sh" stroke-width="14" d="M18 85h0M48 85h0M78 85h0"/><rect class="h" x="10" y="8" width="76" height="48" rx="20"/><rect class="l" x="17" y="14" width="62" height="36" rx="15"/>"#,
            32,
        ),
        Body::Worker => (
            r#"<rect class="h" x="15" y="28" width="66" height="62" rx="13"/><rect class="l" x="21" y="38" width="54" height="34" rx="9"/><path class="sd" stroke-width="7" d="M24 80h48"/><path class="gold" d="M22 28a26 24 0 0 1 52 0z"/><g class="gold-dark"><rect x="11" y="25" width="74" height="8" rx="4"/><rect x="43" y="3" width="10" height="16" rx="4"/></g>"#,
            55,
        ),
        Body::VirtualMachine => (
            r#"<path class="sd" stroke-width="5" d="M32 62v14M64 62v14"/><rect class="h" x="13" y="4" width="70" height="60" rx="10"/><rect class="l" x="18" y="20" width="60" height="39" rx="6"/><rect class="d" x="3" y="73" width="90" height="18" rx="7"/><path class="led" d="M24 12h0M32 12h0M82 82h0"/><path class="sh" d="M14 82h40"/>"#,
            39,
        ),
        Body::Phone => (
            r#"<rect class="d" x="22" y="4" width="52" height="88" rx="12"/><rect class="l" x="26" y="9" width="44" height="78" rx="8"/><path class="sd" stroke-width="6" d="M42 12h12"/><path class="sh" stroke-width="6" d="M35 67h26M35 77h14"/>"#,
            40,
        ),
        Body::Laptop => (
            r#"<rect class="d" x="13" y="16" width="70" height="54" rx="9"/><rect class="l" x="18" y="21" width="60" height="44" rx="5"/><path class="h" d="M3 72h90q0 11-11 11H14Q3 83 3 72z"/><path class="sd" stroke-width="4" d="M40 74h16"/>"#,
            42,
        ),
        Body::Bank => (
            r#"<path class="h" d="M48 2l45 26v4H3v-4z"/><circle class="gold" cx="48" cy="20" r="5"/><path class="l" d="M14 34h68v44H14z"/><path class="h" d="M12 34h10v44H12zM74 34h10v44H74z"/><rect class="d" x="5" y="78" width="86" height="11" rx="4"/>"#,
            55,
        ),
        Body::Disk => (
            r#"<rect class="h" x="12" y="6" width="72" height="84" rx="13"/><circle class="l" cx="48" cy="42" r="29"/><path class="sd" stroke-width="6" d="M23 80l17-13"/><path class="led" d="M72 80h0"/>"#,
            41,
        ),
        Body::Lock => (
            r#"<path class="sd" stroke-width="9" d="M29 40V28a19 19 0 0 1 38 0v12"/><rect class="h" x="13" y="37" width="70" height="54" rx="14"/><rect class="l" x="20" y="44" width="56" height="40" rx="9"/>"#,
            63,
        ),
        Body::Clock => (
            r#"<path class="d" d="M48 1l36 21H12z"/><rect class="h" x="17" y="22" width="62" height="69" rx="7"/><circle class="l" cx="48" cy="55" r="27"/><path class="sd" d="M48 31v5M48 74v5M24 55h5M67 55h5"/>"#,
            54,
        ),
        Body::Door => (
            r#"<path class="l" d="M17 84V33a31 31 0 0 1 62 0v51z"/><path class="h" d="M24 84V33a24 24 0 0 1 48 0v51z"/><path class="l" d="M33 33a15 15 0 0 1 30 0z"/><path class="sh" d="M48 17v17"/><path class="sd" d="M33 61h11v15H33zM52 61h11v15H52z"/><path class="sd" stroke-width="5" d="M41 45h14"/><circle class="gold" cx="65" cy="52" r="3.5"/><rect class="d" x="8" y="82" width="80" height="10" rx="4"/>"#,
            0,
        ),
        Body::Monitor => (
            r#"<path class="sd" stroke-width="8" d="M48 70v16M31 87h34"/><rect class="h" x="7" y="8" width="82" height="66" rx="11"/><rect class="l" x="13" y="14" width="70" height="54" rx="7"/><path class="sd" d="M19 58h19l4-7 6 12 4-5h25"/>"#,
            33,
        ),
        Body::Ana | Body::Crowd => (
            person!(
                "skin-1",
                r#"<path class="hair-1" d="M20 40q0-31 28-31t28 31v22q0 8-8 8H28q-8 0-8-8z"/>"#,
                r#"<path class="hair-1" d="M23 38q0-27 25-27t25 27q-16-2-24-15q-8 13-26 15z"/>"#
            ),
            44,
        ),
        Body::Bo => (
            person!(
                "skin-2",
                "",
                r#"<path class="hair-2" d="M23 36q-4-27 25-27t25 27q-3-11-9-12H32q-6 1-9 12z"/>"#
            ),
            42,
        ),
        Body::Cleo => (
            person!(
                "skin-3",
                "",
                r#"<g class="hair-3"><circle cx="48" cy="10" r="9"/><path d="M23 38q0-26 25-26t25 26q-6-14-25-14t-25 14z"/></g>"#
            ),
            43,
        ),
    }
}
