//! Lending the session to Details, and getting it back unchanged.

use faultline_sim::Timeline;

use super::{
    use_controller, use_editor, use_navigator, use_playback, use_run, use_selection, use_stage_effects,
    use_stage_setup,
};
use crate::ui::*;

/// Opens `copy` in place of the page's run. When the current owner is cleaned up, that run comes back, along with its
/// controller, its stage and the state of playback. Until then, only a [pinned](super::CurrentRun::pinned) handle sees it.
pub fn suspend(copy: Timeline) {
    let (run, navigator, playback) = (use_run(), use_navigator(), use_playback());
    let (controller, setup) = (use_controller(), use_stage_setup());
    let (selection, effects) = (use_selection(), use_stage_effects());
    let (config, staging, handlers) = (setup.config(), setup.staging(), controller.handlers.get_value());
    let (is_playing, speed, time_us) = (playback.is_playing(), playback.speed(), playback.time_us());
    let (start, end) = (run.start_cursor(), navigator.end_cursor());
    run.publisher.suspend();
    effects.set_remark(None);
    use_editor().open(copy);
    run.publisher.time_us.set(time_us);
    let resume = Callback::new(move |()| {
        controller.handlers.set_value(handlers.clone());
        setup.set_config((*config).clone());
        setup.set_staging((*staging).clone());
        selection.select(None);
        selection.highlight(None);
        selection.compare(None);
        effects.set_remark(None);
        effects.set_drag(None);
        navigator.set_start_cursor(start);
        navigator.set_end_cursor(end);
        run.publisher.resume();
        run.publisher.time_us.set(time_us);
        playback.set_speed(speed);
        playback.set_playing(is_playing);
    });
    on_cleanup(move || untrack(|| resume.run(())));
}
