//! What a learner achieves, as statements to a learning record store (xAPI 1.0.3).
//!
//! The page's address names the store, the learner and the attempt in Rustici's launch convention, which learning
//! platforms write: <https://github.com/RusticiSoftware/launch/blob/master/lms_lrs.md#launch>. Nothing here stands in
//! the learner's way: what cannot be sent is said in the console.

mod delivery;

use js_sys::{Array, JSON, Reflect};
use serde::Serialize;
use wasm_bindgen::JsValue;

use super::{get, json, object, put};
use crate::address::parameter;
use crate::session::{AnswerStatus, LessonStatus};
use crate::ui::*;

/// Where statements go, and what is the same in each of them.
pub struct Records {
    /// Where to post them.
    store: String,
    auth: Option<String>,
    /// The learner, as xAPI has an agent.
    actor: JsValue,
    /// The id of the whole lesson.
    activity: String,
    /// When the page began, milliseconds.
    began: f64,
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
    display: English<'static>,
}

#[derive(Serialize)]
struct English<'a> {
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
    name: English<'a>,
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
    context_activities: Around,
}

/// What an activity belongs to.
#[derive(Serialize)]
struct Around {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    parent: Vec<Named>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    grouping: Vec<Named>,
}

#[derive(Serialize)]
struct Named {
    id: String,
}

impl Records {
    /// The store that the address names; `None` when it names none or does not say who learns.
    pub fn of_this_page() -> Option<Records> {
        let endpoint = parameter("endpoint")?;
        if !endpoint.starts_with("https://") && !endpoint.starts_with("http://") {
            leptos::logging::warn!("No record is kept: {endpoint} is no address of a learning record store.");
            return None;
        }
        let actor = parameter("actor").and_then(|text| JSON::parse(&text).ok()).filter(JsValue::is_object);
        let Some(actor) = actor else {
            leptos::logging::warn!("No record is kept: the address names no learner as `actor`.");
            return None;
        };
        let location = window().location();
        let page = location.origin().unwrap_or_default() + &location.pathname().unwrap_or_default();
        // A scheme has a space behind it; platforms that leave it out mean the basic one.
        let auth = parameter("auth").map(|it| if it.contains(' ') { it } else { format!("Basic {it}") });
        Some(Records {
            store: format!("{}/statements", endpoint.trim_end_matches('/')),
            auth,
            actor: agent(&actor),
            activity: parameter("activity_id").unwrap_or(page),
            began: js_sys::Date::now(),
        })
    }

    /// A question has been answered.
    pub fn answered(&self, lesson: &LessonStatus, answer: &AnswerStatus) {
        let definition = Definition {
            kind: "http://adlnet.gov/expapi/activities/cmi.interaction",
            name: English { en: &answer.question },
            interaction_type: Some("other"),
        };
        let result =
            Outcome { success: Some(answer.right), response: Some(&answer.chosen), ..Outcome::default() };
        self.state(Statement {
            verb: verb("http://adlnet.gov/expapi/verbs/answered", "answered"),
            object: Activity { id: format!("{}#{}-{}", self.activity, lesson.slug, answer.step), definition },
            result,
            context: context(vec![Named { id: self.activity.clone() }]),
            timestamp: now(),
        });
    }

    /// The end of the lesson has been reached.
    pub fn completed(&self, lesson: &LessonStatus) {
        let definition = Definition {
            kind: "http://adlnet.gov/expapi/activities/lesson",
            name: English { en: &lesson.title },
            interaction_type: None,
        };
        let seconds = (js_sys::Date::now() - self.began) / 1_000.0;
        let result = Outcome {
            completion: Some(true),
            score: Some(Score { scaled: lesson.score }),
            duration: Some(format!("PT{seconds:.0}S")),
            ..Outcome::default()
        };
        self.state(Statement {
            verb: verb("http://adlnet.gov/expapi/verbs/completed", "completed"),
            object: Activity { id: self.activity.clone(), definition },
            result,
            context: context(vec![]),
            timestamp: now(),
        });
    }

    fn state(&self, statement: Statement) {
        let Ok(statement) = json(&statement) else { return };
        put(&statement, "actor", &self.actor);
        if let Some(id) = delivery::statement_id() {
            put(&statement, "id", &id);
        }
        let body = JSON::stringify(&statement).map(JsValue::from).unwrap_or_default();
        let headers = object(&[
            ("Content-Type", "application/json".into()),
            ("X-Experience-API-Version", "1.0.3".into()),
        ]);
        if let Some(auth) = &self.auth {
            put(&headers, "Authorization", &auth.into());
        }
        // The last statement goes out even if the page is left at once.
        let request = object(&[
            ("method", "POST".into()),
            ("headers", headers),
            ("body", body),
            ("keepalive", true.into()),
        ]);
        leptos::task::spawn_local(delivery::deliver(self.store.clone(), request));
    }
}

fn verb(id: &'static str, word: &'static str) -> Verb {
    Verb { id, display: English { en: word } }
}

fn now() -> String {
    js_sys::Date::new_0().to_iso_string().into()
}

fn context(parent: Vec<Named>) -> Context {
    Context {
        registration: parameter("registration"),
        platform: parameter("activity_platform").unwrap_or_else(|| "Faultline".to_owned()),
        language: "en",
        context_activities: Around {
            parent,
            grouping: parameter("grouping").map(|id| Named { id }).into_iter().collect(),
        },
    }
}

/// The learner as xAPI 1.0 has it: older platforms put each property into a list, and name an account otherwise.
fn agent(actor: &JsValue) -> JsValue {
    let first =
        |value: JsValue| if Array::is_array(&value) { Reflect::get_u32(&value, 0).ok() } else { Some(value) };
    let agent = object(&[("objectType", "Agent".into())]);
    for name in ["name", "mbox", "mbox_sha1sum", "openid", "account"] {
        if let Some(value) = get(actor, name).and_then(first) {
            put(&agent, name, &value);
        }
    }
    let account = get(&agent, "account");
    let old = |name| account.as_ref().and_then(|account| get(account, name));
    if let (Some(page), Some(name)) = (old("accountServiceHomePage"), old("accountName")) {
        put(&agent, "account", &object(&[("homePage", page), ("name", name)]));
    }
    agent
}
