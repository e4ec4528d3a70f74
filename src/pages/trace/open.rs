//! From what was dropped to what is shown: whatever it is, there is a sentence at once, and the page goes on.

use std::rc::Rc;

use faultline_trace::{Expression, Reading, USUAL, looks_like_spans, run, spans, usual};
use js_sys::Uint8Array;
use wasm_bindgen_futures::JsFuture;
use web_sys::{DataTransfer, File};

use super::history::Judging;
use super::{PageState, Shown};
use crate::exchange::breathe;
use crate::widgets::words::counted;

/// The largest file that is read, bytes.
const MAX_BYTES: f64 = 128.0 * 1024.0 * 1024.0;
/// How many events of a log are read at once, and how long before the page gets its turn, milliseconds.
const PIECE: usize = 1_000;
const TURN_MS: f64 = 100.0;
/// How much of a text is looked at to find out what it is.
const LOOKED_AT: usize = 20_000;

impl PageState {
    /// Takes what was dropped or pasted.
    pub fn take(self, data: &DataTransfer, name: &str) {
        if let Some(file) = data.files().and_then(|files| files.get(0)) {
            return self.open_file(file);
        }
        let text = data.get_data("text/plain").unwrap_or_default();
        if !text.trim().is_empty() {
            self.open(name.to_owned(), text.into());
        }
    }

    /// Back to where something can be opened.
    pub fn close(self) {
        self.job.update_value(|job| *job += 1);
        self.text.set_value(None);
        self.shown.set(Shown::Nothing);
    }

    fn begin(self, name: &str) -> u32 {
        self.job.update_value(|job| *job += 1);
        self.name.set(name.to_owned());
        self.expression.set(String::new());
        self.shown.set(Shown::Busy(format!("Reading {name} …"), 0, 1));
        self.job.get_value()
    }

    fn is_on(self, job: u32) -> bool {
        self.job.try_get_value() == Some(job)
    }

    pub fn refuse(self, why: impl Into<String>) {
        self.shown.set(Shown::Refused(why.into(), vec![]));
    }

    /// Reads a file.
    pub fn open_file(self, file: File) {
        let name = file.name();
        let job = self.begin(&name);
        if file.size() > MAX_BYTES {
            let (size, most) = (file.size() / 1_048_576.0, MAX_BYTES / 1_048_576.0);
            return self
                .refuse(format!("{name} has {size:.0} MB. Cut a part of at most {most} MB out of it."));
        }
        leptos::task::spawn_local(async move {
            let bytes = JsFuture::from(file.array_buffer()).await;
            if !self.is_on(job) {
                return;
            }
            let Ok(buffer) = bytes else { return self.refuse(format!("The browser cannot read {name}.")) };
            let bytes = Uint8Array::new(&buffer).to_vec();
            if bytes.iter().take(LOOKED_AT).any(|byte| *byte == 0) {
                return self.refuse(format!("{name} is no text. Logs, traces and histories are."));
            }
            // A log may hold anything; what is no letter does not keep the others from being read.
            let text = String::from_utf8(bytes)
                .unwrap_or_else(|odd| String::from_utf8_lossy(odd.as_bytes()).into_owned());
            self.open(name, text.into());
        });
    }

    /// Opens a text for what it is.
    pub fn open(self, name: String, text: Rc<str>) {
        let job = self.begin(&name);
        self.text.set_value(Some((name.clone(), text.clone())));
        leptos::task::spawn_local(async move {
            // Twice, so that the sentence is there before anything takes long.
            breathe().await;
            breathe().await;
            if !self.is_on(job) {
                return;
            }
            let start: String = text.chars().take(LOOKED_AT).collect();
            if looks_like_spans(&text) {
                match spans(&text) {
                    Ok(traces) => self.shown.set(Shown::Spans(Rc::new(traces))),
                    Err(error) => self.refuse(error.to_string()),
                }
            } else if start.contains(":invoke") {
                self.judge(job, Judging::new(&text)).await;
            } else if is_run(&start) {
                self.close();
                self.exchange.open_text(&name, &text);
            } else {
                self.expression.set(usual(&text).unwrap_or(USUAL[0].1).to_owned());
                self.read_log(job, text).await;
            }
        });
    }

    /// Reads the lines of the open log in another way.
    pub fn read_by(self, expression: String) {
        let Some((name, text)) = self.text.get_value() else { return };
        let job = self.begin(&name);
        self.expression.set(expression);
        leptos::task::spawn_local(async move {
            breathe().await;
            self.read_log(job, text).await;
        });
    }

    async fn read_log(self, job: u32, text: Rc<str>) {
        let expression = match Expression::new(&self.expression.get_untracked()) {
            Ok(expression) => expression,
            Err(why) => return self.refuse(why),
        };
        let mut reading = Reading::new(text, expression);
        let mut since = js_sys::Date::now();
        let log = loop {
            if let Some(log) = reading.go(PIECE) {
                break log;
            }
            if js_sys::Date::now() - since < TURN_MS {
                continue;
            }
            let (done, of) = reading.progress();
            self.shown.set(Shown::Busy(format!("Reading {} …", self.name.get_untracked()), done, of));
            breathe().await;
            if !self.is_on(job) {
                return;
            }
            since = js_sys::Date::now();
        };
        drop(reading);
        let log = match log {
            Ok(log) => log,
            Err(error) => return self.shown.set(Shown::Refused(error.to_string(), error.places)),
        };
        let (events, hosts) = (counted(log.events.len(), "event"), counted(log.hosts.len(), "host"));
        let left_out = log.left_out.map_or_else(String::new, |(first, count)| {
            format!(" {} could not be read, the first is line {first}.", counted(count as usize, "line"))
        });
        self.session.open(run(log));
        let told = format!("{events} of {hosts}.{left_out}");
        self.session.announce(told.clone());
        self.shown.set(Shown::Log(told));
    }

    async fn judge(self, job: u32, judging: Result<Judging, String>) {
        let mut judging = match judging {
            Ok(judging) => judging,
            Err(why) => return self.refuse(why),
        };
        loop {
            if let Some(judged) = judging.go() {
                return self.shown.set(Shown::History(Rc::new(judged)));
            }
            self.shown.set(Shown::Busy("Looking for an order that explains all answers …".to_owned(), 0, 0));
            breathe().await;
            if !self.is_on(job) {
                return;
            }
        }
    }
}

/// Whether it is a run of this laboratory, which has a page of its own.
fn is_run(start: &str) -> bool {
    let first = start.trim_start();
    first.contains("#s=")
        || first.starts_with('{') && first.contains("\"scenario\"")
        || first.starts_with("protocol ")
}
