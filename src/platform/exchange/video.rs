//! Records the stage or the space-time diagram as a video.
//!
//! Each frame is drawn onto a canvas, which the browser's `MediaRecorder` captures.

use gloo_timers::future::TimeoutFuture;
use js_sys::{Array, Promise, Reflect};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{BlobEvent, HtmlCanvasElement, MediaRecorder, MediaRecorderOptions};

use super::image::{CaptureTarget, capture_image, find_target, font_style};
use super::save::{blob_from_parts, download, file_name};
use super::{Exchange, Recording, RecordingRequest};
use crate::ui::widgets::focus_on;
use crate::ui::*;

/// The interval between frames.
const FRAME_INTERVAL_MS: f64 = 80.0;
/// The maximum length of a recording.
const MAX_DURATION_MS: f64 = 120_000.0;
/// The time allowed for the layout to settle before the first frame.
const LAYOUT_DELAY_MS: u32 = 150;
/// The interval at which the recorder delivers data.
const TIME_SLICE_MS: i32 = 500;

/// Returns `true` if the browser can record video.
pub fn is_supported() -> bool {
    Reflect::has(&window(), &"MediaRecorder".into()).unwrap_or(false)
}

/// Returns the first supported media type and its file extension.
fn supported_format() -> Option<(&'static str, &'static str)> {
    let candidates = [("video/webm;codecs=vp9", ".webm"), ("video/webm", ".webm"), ("video/mp4", ".mp4")];
    candidates.into_iter().find(|(media, _)| MediaRecorder::is_type_supported(media))
}

/// An active `MediaRecorder` and the data it has delivered.
struct Recorder {
    recorder: MediaRecorder,
    parts: Array,
    /// Keeps the `dataavailable` callback alive while recording.
    _on_data: Closure<dyn FnMut(BlobEvent)>,
}

impl Recorder {
    fn start(canvas: &HtmlCanvasElement, media_type: &str) -> Result<Recorder, String> {
        let failed = |_: JsValue| tr!("this browser can't record a canvas").to_owned();
        let stream = canvas.capture_stream().map_err(failed)?;
        let options = MediaRecorderOptions::new();
        options.set_mime_type(media_type);
        let recorder = MediaRecorder::new_with_media_stream_and_media_recorder_options(&stream, &options)
            .map_err(failed)?;
        let parts = Array::new();
        let sink = parts.clone();
        let on_data = Closure::<dyn FnMut(BlobEvent)>::new(move |event: BlobEvent| {
            if let Some(part) = event.data().filter(|part| part.size() > 0.0) {
                sink.push(&part);
            }
        });
        recorder.set_ondataavailable(Some(on_data.as_ref().unchecked_ref()));
        recorder.start_with_time_slice(TIME_SLICE_MS).map_err(failed)?;
        Ok(Recorder { recorder, parts, _on_data: on_data })
    }

    fn kilobytes(&self) -> u32 {
        let size = |part: JsValue| part.dyn_into::<web_sys::Blob>().map_or(0.0, |part| part.size());
        (self.parts.iter().map(size).sum::<f64>() / 1_024.0) as u32
    }

    /// Stops recording and returns the recorded blobs.
    async fn stop(self) -> Result<Array, String> {
        let failed = |_: JsValue| tr!("the recording was interrupted").to_owned();
        let stopped = Promise::new(&mut |resolve, _| self.recorder.set_onstop(Some(&resolve)));
        self.recorder.stop().map_err(failed)?;
        JsFuture::from(stopped).await.map_err(failed)?;
        self.recorder.set_ondataavailable(None);
        Ok(self.parts)
    }
}

impl Exchange {
    /// Plays the run and records `target` until the user stops it or time runs out.
    pub fn record(self, target: CaptureTarget) {
        if self.recording.with_untracked(Option::is_some) {
            return self.warn(tr!("A recording is already in progress. Stop it first."));
        }
        self.recording_request.set_value(RecordingRequest::Continue);
        leptos::task::spawn_local(async move {
            let result = self.capture(target).await;
            self.recording.set(None);
            match result {
                Ok(Some(name)) => self.show_message(false, tr!("Saved as {name}."), self.can_go_back()),
                Ok(None) => {
                    self.show_message(false, tr!("Recording discarded.").to_owned(), self.can_go_back())
                }
                Err(reason) => self.warn(tr!("Couldn't record the video: {reason}.")),
            }
        });
    }

    /// Records and downloads a video. Returns its file name, or `None` if the recording was canceled.
    async fn capture(self, target: CaptureTarget) -> Result<Option<String>, String> {
        let host = self.host.ok_or(tr!("this page has no run"))?;
        let (media_type, extension) =
            supported_format().ok_or(tr!("this browser supports neither WebM nor MP4"))?;
        // The status bar changes the layout, so show it before measuring the first frame.
        self.recording.set(Some(Recording { target, seconds: 0, kilobytes: 0 }));
        TimeoutFuture::new(LAYOUT_DELAY_MS).await;
        focus_on(".export-status[data-recording] button");
        let font = font_style().await;
        let first_frame = capture_image(&find_target(target)?, None)?.with_font(&font);
        // Record narrow views at double resolution, so that their text stays legible.
        let scale = if first_frame.width < 900.0 { 2.0 } else { 1.0 };
        let canvas = first_frame.create_canvas(scale)?;
        first_frame.draw_on(&canvas).await?;
        let file = file_name(host.run, extension);
        let recorder = Recorder::start(&canvas, media_type)?;
        announce(match target {
            CaptureTarget::Stage => tr!("Recording the stage."),
            CaptureTarget::Diagram => tr!("Recording the diagram."),
        });
        host.playback.play();
        let start = now();
        while self.recording_request.try_get_value() == Some(RecordingRequest::Continue)
            && now() - start < MAX_DURATION_MS
        {
            let frame_start = now();
            // If a frame can't be drawn, for example because its pane is hidden, the previous frame repeats.
            if let Ok(frame) = find_target(target).and_then(|element| capture_image(&element, None)) {
                frame.with_font(&font).draw_on(&canvas).await?;
            }
            let (seconds, kilobytes) = (((now() - start) / 1_000.0) as u32, recorder.kilobytes());
            let recording = Some(Recording { target, seconds, kilobytes });
            if self.recording.with_untracked(|current| *current != recording) {
                self.recording.set(recording);
            }
            TimeoutFuture::new((FRAME_INTERVAL_MS - (now() - frame_start)).max(4.0) as u32).await;
        }
        let parts = recorder.stop().await?;
        if self.recording_request.try_get_value() == Some(RecordingRequest::Cancel) {
            return Ok(None);
        }
        host.playback.pause();
        download(&file, &blob_from_parts(&parts, media_type)?)?;
        Ok(Some(file))
    }
}

fn now() -> f64 {
    window().performance().map_or(0.0, |performance| performance.now())
}
