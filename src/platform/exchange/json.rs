//! Reads and writes runs as JSON, using the browser's built-in `JSON` object.

use faultline_sim::{Intervention, Run, RunFile};
use js_sys::{Array, JSON, Reflect};
use serde::Serialize;
use serde::de::DeserializeOwned;
use wasm_bindgen::{JsCast, JsValue};

use crate::ui::tr;

/// A parsed JSON document: either a bare run or a run file.
pub struct RunDocument {
    pub run: Run,
    /// The enclosing run file, or `None` for a bare run.
    pub file: Option<RunFile>,
}

/// Serializes `value` as indented JSON.
pub fn to_string_pretty(value: &impl Serialize) -> Result<String, String> {
    let serializer = serde_wasm_bindgen::Serializer::json_compatible();
    let value = value.serialize(&serializer).map_err(|error| error.to_string())?;
    let text = JSON::stringify_with_replacer_and_space(&value, &JsValue::NULL, &JsValue::from_f64(1.0));
    text.map(String::from).map_err(|_| tr!("the run couldn't be serialized as JSON").to_owned())
}

/// Parses the run in `text`, which holds either a bare run or a run file.
pub fn run_from_json(text: &str) -> Result<Run, String> {
    parse(text).map(|document| document.run)
}

/// Parses and validates a bare run or a run file.
pub fn parse(text: &str) -> Result<RunDocument, String> {
    let value = JSON::parse(text).map_err(|error| {
        let message = error.dyn_ref::<js_sys::Error>().map(|error| String::from(error.message()));
        tr!("invalid JSON: {reason}", reason = message.unwrap_or_default())
    })?;
    let Some(format) = property(&value, "format") else {
        let run = parse_run(&value)?;
        return Ok(RunDocument { run, file: None });
    };
    if format.as_string().as_deref() != Some(RunFile::FORMAT) {
        return Err(tr!("this JSON is not a run: expected the format “{format}”", format = RunFile::FORMAT));
    }
    if property(&value, "version")
        .and_then(|version| version.as_f64())
        .is_some_and(|v| v > RunFile::VERSION.into())
    {
        return Err(tr!("this run was made by a newer Faultline; reload the page to update").to_owned());
    }
    let run = parse_run(&property(&value, "run").ok_or(tr!("the file has no `run` field"))?)?;
    let file: RunFile = deserialize(&value)?;
    Ok(RunDocument { run, file: Some(file) })
}

fn parse_run(value: &JsValue) -> Result<Run, String> {
    let expected = tr!("expected the fields `version`, `scenario`, `interventions`, `cursor` and `length`");
    if !value.is_object() || Array::is_array(value) {
        return Err(tr!("this JSON is not a run: {expected}"));
    }
    // Parse the interventions individually so that an error can identify the invalid one.
    if let Some(interventions) = property(value, "interventions").filter(Array::is_array) {
        let interventions: Array = interventions.unchecked_into();
        if interventions.length() as usize > Run::MAX_INTERVENTIONS {
            return Err(tr!(
                "it has {count} interventions; the limit is {limit}",
                count = interventions.length(),
                limit = Run::MAX_INTERVENTIONS
            ));
        }
        for (index, intervention) in interventions.iter().enumerate() {
            deserialize::<Intervention>(&intervention)
                .map_err(|reason| tr!("intervention {number} is invalid: {reason}", number = index + 1))?;
        }
    }
    let run: Run =
        deserialize(value).map_err(|reason| tr!("this JSON is not a run: {reason}; {expected}"))?;
    run.validate().map_err(|error| error.to_string())?;
    Ok(run)
}

/// The length at which errors are truncated, since serde may list every valid variant.
const MAX_ERROR_CHARS: usize = 160;

fn deserialize<T: DeserializeOwned>(value: &JsValue) -> Result<T, String> {
    serde_wasm_bindgen::from_value(value.clone()).map_err(|error| {
        let text = error.to_string();
        let text = text.trim_start_matches("Error: ");
        match text.char_indices().nth(MAX_ERROR_CHARS) {
            Some((end, _)) => format!("{}…", &text[..end]),
            None => text.to_owned(),
        }
    })
}

fn property(value: &JsValue, name: &str) -> Option<JsValue> {
    if !value.is_object() {
        return None;
    }
    Reflect::get(value, &name.into()).ok().filter(|value| !value.is_undefined())
}
