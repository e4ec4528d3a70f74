//! Reports a learner's results to a learning record store (LRS) as xAPI 1.0.3 statements.
//!
//! The URL identifies the store, the learner and the attempt, following Rustici's launch convention:
//! <https://github.com/RusticiSoftware/launch/blob/master/lms_lrs.md#launch>. Failures are logged to the
//! console and never interrupt the learner.

mod delivery;

use js_sys::{Array, JSON, Reflect};
use serde::Serialize;
use wasm_bindgen::JsValue;

use super::{get_property, object, set_property, to_js};
use crate::platform::location::query_parameter;
use crate::session::{AnswerStatus, LessonStatus};
use crate::ui::*;

/// A connection to a learning record store, with the fields that all statements share.
pub struct RecordStore {
    /// The URL of the store's statements resource.
    url: String,
    auth: Option<String>,
    /// The learner, as an xAPI agent.
    actor: JsValue,
    /// The activity ID of the lesson.
    activity: String,
    /// The time the page was opened, in milliseconds since the Unix epoch.
    started_at_ms: f64,
}

#[derive(Serialize)]
struct Statement<'a> {
    verb: Verb,
    object: Activity<'a>,
    result: Outcome<'a>,
    context: Context,
    timestamp: String,
}

#[derive(Serialize)]
struct Verb {
    id: &'static str,
    display: LanguageMap<'static>,
}

#[derive(Serialize)]
struct LanguageMap<'a> {
    en: &'a str,
}

#[derive(Serialize)]
struct Activity<'a> {
    id: String,
    definition: Definition<'a>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Definition<'a> {
    #[serde(rename = "type")]
    kind: &'static str,
    name: LanguageMap<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    interaction_type: Option<&'static str>,
}

#[derive(Default, Serialize)]
struct Outcome<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    success: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    response: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    completion: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    score: Option<Score>,
    #[serde(skip_serializing_if = "Option::is_none")]
    duration: Option<String>,
}

#[derive(Serialize)]
struct Score {
    /// From 0 to 1.
    scaled: f64,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Context {
    #[serde(skip_serializing_if = "Option::is_none")]
    registration: Option<String>,
    platform: String,
    language: &'static str,
    context_activities: ContextActivities,
}

/// The activities that a statement's activity belongs to.
#[derive(Serialize)]
struct ContextActivities {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    parent: Vec<ActivityRef>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    grouping: Vec<ActivityRef>,
}

#[derive(Serialize)]
struct ActivityRef {
    id: String,
}

impl RecordStore {
    /// Reads the launch parameters from the URL. Returns `None` without a valid endpoint and actor.
    pub fn from_url() -> Option<RecordStore> {
        let endpoint = query_parameter("endpoint")?;
        if !endpoint.starts_with("https://") && !endpoint.starts_with("http://") {
            leptos::logging::warn!("xAPI reporting is disabled: {endpoint} is not an HTTP(S) URL.");
            return None;
        }
        let actor =
            query_parameter("actor").and_then(|text| JSON::parse(&text).ok()).filter(JsValue::is_object);
        let Some(actor) = actor else {
            leptos::logging::warn!("xAPI reporting is disabled: the URL has no valid `actor` parameter.");
            return None;
        };
        let location = window().location();
        let page = location.origin().unwrap_or_default() + &location.pathname().unwrap_or_default();
        // Some platforms omit the authentication scheme, which then defaults to Basic.
        let auth = query_parameter("auth")
            .map(|auth| if auth.contains(' ') { auth } else { format!("Basic {auth}") });
        Some(RecordStore {
            url: format!("{}/statements", endpoint.trim_end_matches('/')),
            auth,
            actor: agent(&actor),
            activity: query_parameter("activity_id").unwrap_or(page),
            started_at_ms: js_sys::Date::now(),
        })
    }

    /// Reports that a question was answered.
    pub fn report_answer(&self, lesson: &LessonStatus, answer: &AnswerStatus) {
        let definition = Definition {
            kind: "http://adlnet.gov/expapi/activities/cmi.interaction",
            name: LanguageMap { en: &answer.question },
            interaction_type: Some("other"),
        };
        let result =
            Outcome { success: Some(answer.correct), response: Some(&answer.chosen), ..Outcome::default() };
        self.send(Statement {
            verb: verb("http://adlnet.gov/expapi/verbs/answered", "answered"),
            object: Activity { id: format!("{}#{}-{}", self.activity, lesson.slug, answer.step), definition },
            result,
            context: context(vec![ActivityRef { id: self.activity.clone() }]),
            timestamp: now(),
        });
    }

    /// Reports that the lesson was completed.
    pub fn report_completion(&self, lesson: &LessonStatus) {
        let definition = Definition {
            kind: "http://adlnet.gov/expapi/activities/lesson",
            name: LanguageMap { en: &lesson.title },
            interaction_type: None,
        };
        let seconds = (js_sys::Date::now() - self.started_at_ms) / 1_000.0;
        let result = Outcome {
            completion: Some(true),
            score: Some(Score { scaled: lesson.score }),
            duration: Some(format!("PT{}S", seconds.round() as u64)),
            ..Outcome::default()
        };
        self.send(Statement {
            verb: verb("http://adlnet.gov/expapi/verbs/completed", "completed"),
            object: Activity { id: self.activity.clone(), definition },
            result,
            context: context(vec![]),
            timestamp: now(),
        });
    }

    fn send(&self, statement: Statement) {
        let Ok(statement) = to_js(&statement) else { return };
        set_property(&statement, "actor", &self.actor);
        if let Some(id) = delivery::statement_id() {
            set_property(&statement, "id", &id);
        }
        let body = JSON::stringify(&statement).map(JsValue::from).unwrap_or_default();
        let headers = object(&[
            ("Content-Type", "application/json".into()),
            ("X-Experience-API-Version", "1.0.3".into()),
        ]);
        if let Some(auth) = &self.auth {
            set_property(&headers, "Authorization", &auth.into());
        }
        // `keepalive` lets the last statement go out even if the page closes right away.
        let request = object(&[
            ("method", "POST".into()),
            ("headers", headers),
            ("body", body),
            ("keepalive", true.into()),
        ]);
        leptos::task::spawn_local(delivery::deliver(self.url.clone(), request));
    }
}

fn verb(id: &'static str, display: &'static str) -> Verb {
    Verb { id, display: LanguageMap { en: display } }
}

fn now() -> String {
    js_sys::Date::new_0().to_iso_string().into()
}

fn context(parent: Vec<ActivityRef>) -> Context {
    Context {
        registration: query_parameter("registration"),
        platform: query_parameter("activity_platform").unwrap_or_else(|| "Faultline".to_owned()),
        language: "en",
        context_activities: ContextActivities {
            parent,
            grouping: query_parameter("grouping").map(|id| ActivityRef { id }).into_iter().collect(),
        },
    }
}

/// Converts `actor` to an xAPI 1.0 agent. Older platforms wrap each property in an array and use different
/// field names for accounts.
fn agent(actor: &JsValue) -> JsValue {
    let first =
        |value: JsValue| if Array::is_array(&value) { Reflect::get_u32(&value, 0).ok() } else { Some(value) };
    let agent = object(&[("objectType", "Agent".into())]);
    for name in ["name", "mbox", "mbox_sha1sum", "openid", "account"] {
        if let Some(value) = get_property(actor, name).and_then(first) {
            set_property(&agent, name, &value);
        }
    }
    let account = get_property(&agent, "account");
    let legacy_field = |name| account.as_ref().and_then(|account| get_property(account, name));
    if let (Some(page), Some(name)) = (legacy_field("accountServiceHomePage"), legacy_field("accountName")) {
        set_property(&agent, "account", &object(&[("homePage", page), ("name", name)]));
    }
    agent
}
