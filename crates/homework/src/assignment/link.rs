//! The link that carries an assignment.
//!
//! The query names the items and ends in a checksum, because a truncated list would otherwise be a valid, shorter
//! assignment. The instructions and the teacher's files follow in the fragment, since servers refuse long queries.

use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;

use super::{Assignment, AssignmentError, Item, Options};
use crate::{Build, stable_hash};

/// The query parameters that describe an assignment, in order.
const PARAMETERS: [&str; 7] = ["title", "items", "draw", "due", "hints", "build", "fingerprints"];
/// The number of [`PARAMETERS`] that the checksum covers even if they're empty. A new one then breaks no earlier link.
const ORIGINAL_PARAMETERS: usize = 5;
/// The limit on inflating attachments. JSON's longest escape has six bytes, and the rest is small.
const MAX_INFLATED_BYTES: usize = 8 * Assignment::MAX_FILE_BYTES;
const COMPRESSION_LEVEL: u8 = 9;

/// The instructions and the teacher's files.
type Attachments = (String, BTreeMap<Item, String>);

impl Assignment {
    /// Returns the URL of the student's page, relative to the site's root.
    pub fn to_link(&self) -> String {
        let (values, attachments) = (self.parameter_values(), self.encode_attachments());
        let parameter = |(name, value): (&str, &String)| match name {
            // Left readable, since items have no characters that a query reserves.
            "items" => format!("{name}={value}&"),
            _ => format!("{name}={}&", form_urlencoded::byte_serialize(value.as_bytes()).collect::<String>()),
        };
        let given = PARAMETERS.into_iter().zip(&values).filter(|(_, value)| !value.is_empty());
        let query: String = given.map(parameter).collect();
        let separator = if attachments.is_empty() { "" } else { "#with=" };
        format!("homework/?{query}check={}{separator}{attachments}", checksum(&values, &attachments))
    }

    /// Returns a short name that changes whenever the assignment does.
    pub fn id(&self) -> String {
        checksum(&self.parameter_values(), &self.encode_attachments())
    }

    /// Decodes a whole link, or the part from its query on. Other parameters are ignored.
    ///
    /// # Errors
    ///
    /// Fails if the link has no assignment, or a damaged or invalid one.
    pub fn from_link(link: &str) -> Result<Assignment, AssignmentError> {
        let link = link.trim();
        let (address, fragment) = link.split_once('#').unwrap_or((link, ""));
        let query = address.split_once('?').map_or(address, |(_, query)| query);
        if ["title", "items", "check"].iter().all(|name| parameter(query, name).is_none()) {
            return Err(AssignmentError::NotALink);
        }
        let values = PARAMETERS.map(|name| parameter(query, name).unwrap_or_default());
        let attachments = parameter(fragment, "with").unwrap_or_default();
        if parameter(query, "check") != Some(checksum(&values, &attachments)) {
            return Err(AssignmentError::Damaged);
        }
        let (instructions, files) = decode_attachments(&attachments).ok_or(AssignmentError::Damaged)?;
        let [title, items, draw, due, hints, build, fingerprints] = values;
        let weighted: Vec<_> = items.split(',').map(parse_weighted).collect::<Result<_, _>>()?;
        let items: Vec<Item> = weighted.iter().map(|(item, _)| item.clone()).collect();
        let fingerprints = items.iter().zip(fingerprints.split('.'));
        let build =
            Build::new(&build, fingerprints.filter_map(|(item, it)| Some((item.clone(), it.parse().ok()?))));
        let draw = (!draw.is_empty()).then(|| draw.parse().unwrap_or(0));
        let weights = weighted.into_iter().collect();
        let options = Options { draw, weights, instructions, due, hides_hints: hints == "off", files };
        Ok(Assignment::with_options(&title, items, options)?.made_with(build))
    }

    /// Returns the value of each of [`PARAMETERS`], which is empty for a default.
    fn parameter_values(&self) -> [String; PARAMETERS.len()] {
        let weighted = |item: &Item| match self.weight(item) {
            1 => item.to_string(),
            weight => format!("{item}:{weight}"),
        };
        let fingerprint = |item| self.build.fingerprint(item).map(String::from).unwrap_or_default();
        let fingerprints = self.items.iter().map(fingerprint).collect::<Vec<_>>().join(".");
        [
            self.title.clone(),
            self.items.iter().map(weighted).collect::<Vec<_>>().join(","),
            self.draw().map(|count| count.to_string()).unwrap_or_default(),
            self.due().to_owned(),
            if self.allows_hints() { String::new() } else { "off".to_owned() },
            self.build.name.clone(),
            fingerprints.trim_end_matches('.').to_owned(),
        ]
    }

    /// Returns the [`Attachments`] as deflated JSON in base64url, or an empty string if there are none.
    fn encode_attachments(&self) -> String {
        let Options { instructions, files, .. } = &self.options;
        if instructions.is_empty() && files.is_empty() {
            return String::new();
        }
        let json = serde_json::to_vec(&(instructions, files)).expect("items serialize as string keys");
        URL_SAFE_NO_PAD.encode(compress_to_vec(&json, COMPRESSION_LEVEL))
    }
}

fn decode_attachments(text: &str) -> Option<Attachments> {
    if text.is_empty() {
        return Some(Attachments::default());
    }
    let json = decompress_to_vec_with_limit(&URL_SAFE_NO_PAD.decode(text).ok()?, MAX_INFLATED_BYTES).ok()?;
    serde_json::from_slice(&json).ok()
}

/// Parses `<item>` or `<item>:<points>`.
fn parse_weighted(text: &str) -> Result<(Item, u32), AssignmentError> {
    let (item, weight) = text.split_once(':').unwrap_or((text, "1"));
    Ok((item.parse()?, weight.parse().map_err(|_| AssignmentError::InvalidWeight)?))
}

fn parameter(pairs: &str, name: &str) -> Option<String> {
    form_urlencoded::parse(pairs.as_bytes()).find(|(key, _)| key == name).map(|(_, value)| value.into_owned())
}

fn checksum(values: &[String], attachments: &str) -> String {
    let (original, added) = values.split_at(ORIGINAL_PARAMETERS);
    let covered = original.iter().chain(added.iter().filter(|value| !value.is_empty()));
    let parts = covered.flat_map(|value| [value.as_str(), "&"]).chain([attachments]);
    format!("{:06x}", stable_hash(parts) >> 40)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attachments_cannot_inflate_without_limit() {
        let encode = |length: usize| {
            let json = format!(r#"["{}",{{}}]"#, "a".repeat(length));
            URL_SAFE_NO_PAD.encode(compress_to_vec(json.as_bytes(), 1))
        };
        assert!(decode_attachments(&encode(100)).is_some());
        assert_eq!(decode_attachments(&encode(MAX_INFLATED_BYTES)), None);
    }
}
