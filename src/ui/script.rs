//! Calls into the JavaScript modules in `scripts/modules/`, from the page or from a worker.
//!
//! Calls go through `Reflect`, because every `extern` binding would add to the script that all pages download.

use std::cell::Cell;

use js_sys::{Array, Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use crate::ui::tr;

thread_local! {
    static FAILED_IMPORTS: Cell<u32> = const { Cell::new(0) };
}

/// A JavaScript module or object whose functions can be called by name.
#[derive(Clone)]
pub struct Script(JsValue);

impl From<JsValue> for Script {
    fn from(object: JsValue) -> Script {
        Script(object)
    }
}

impl Script {
    /// Calls a function. Fails with the exception's message if it throws, or if there is no such function.
    pub fn call(&self, name: &str, arguments: &[JsValue]) -> Result<JsValue, String> {
        let function = Reflect::get(&self.0, &name.into()).map_err(describe)?;
        let function: Function = function.dyn_into().map_err(|_| format!("{name} is not a function"))?;
        function.apply(&self.0, &arguments.iter().collect::<Array>()).map_err(describe)
    }

    /// Calls a function that returns a promise, and waits for it. Also fails if the promise is rejected.
    pub async fn call_async(&self, name: &str, arguments: &[JsValue]) -> Result<JsValue, String> {
        JsFuture::from(self.call(name, arguments)?.unchecked_into::<Promise>()).await.map_err(describe)
    }
}

/// Imports `scripts/modules/<name>.js`, downloading it on first use. The error is a clause to embed in a
/// sentence.
pub async fn import(name: &str) -> Result<Script, String> {
    // Browsers remember a failed import until the page is reloaded, so a retry needs a different URL.
    let query = match FAILED_IMPORTS.get() {
        0 => String::new(),
        failures => format!("?retry={failures}"),
    };
    let global = Script(js_sys::global().into());
    global.call_async("importModule", &[name.into(), query.into()]).await.map(Script).map_err(|_| {
        FAILED_IMPORTS.set(FAILED_IMPORTS.get() + 1);
        tr!("the download failed").to_owned()
    })
}

fn describe(thrown: JsValue) -> String {
    let message = Reflect::get(&thrown, &"message".into()).ok().and_then(|message| message.as_string());
    message.or_else(|| thrown.as_string()).unwrap_or_else(|| tr!("unknown error").to_owned())
}
