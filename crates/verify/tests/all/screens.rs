//! Tests each app on a real run, with the gallery in `examples/screens.md`.

use faultline_course::compile;
use faultline_player::still_staging;
use faultline_scene::{
    Canvas, Frame, Gesture, Handle, Item, Key, Mark, Scene, Staging, WINDOWS, Window, check,
};

const GALLERY: &str = include_str!("../../../../examples/screens.md");

/// Returns the start or the end of each step.
fn stills(at_outcome: bool) -> Vec<(Staging, Scene)> {
    let lesson = compile("examples/screens.md", GALLERY).unwrap_or_else(|error| panic!("{error}"));
    (0..lesson.steps.len()).map(|step| still_staging(&lesson, step, at_outcome).unwrap()).collect()
}

fn app(frame: &Frame) -> &Item {
    frame.items.iter().find(|item| matches!(item.key, Key::Screen(_))).expect("a screen")
}

#[test]
fn each_app_shows_its_clients_operations() {
    let text = |(staging, scene): &(Staging, Scene)| {
        let frame = staging.still(scene, Canvas::lesson(Window::MONITOR, false));
        assert_eq!(app(&frame).label, "Ana's screen");
        let texts = app(&frame).marks.iter().filter_map(Mark::text).map(|(text, ..)| text);
        texts.filter(|text| !text.is_empty()).collect::<Vec<_>>().join(" ")
    };
    let expected = [
        "milk Saved eggs Saved tea Saving…",
        "Lunch Posted Hello",
        "Concert $30 Paid Total $30",
        "Hello Hi cake Bye",
        "Weather Loading…",
        "Concert $30 Paid",
        "pink bike blue",
        "Username @ace It’s yours",
        "Draft Saved",
        "Cup final 2-1",
        "1234 Unlocked",
        "Shop Up",
    ];
    assert_eq!(stills(true).iter().map(text).collect::<Vec<_>>(), expected);
}

#[test]
fn each_app_has_room_for_its_handles_in_every_window() {
    for (staging, mut scene) in [false, true].into_iter().flat_map(stills) {
        let id = scene.nodes.iter().find(|node| node.screen.is_some()).unwrap().id;
        let request =
            |index, text: &str| Handle { text: text.to_owned(), ..Handle::new(Gesture::Request(id, index)) };
        scene.handles = vec![
            request(0, "Save"),
            request(1, "Refresh"),
            Handle::new(Gesture::TimeOut(id)),
            Handle::new(Gesture::Crash(id)),
        ];
        for window in WINDOWS {
            let frame = staging.still(&scene, Canvas::lesson(window, false));
            assert_eq!(check(&frame), [], "{window}");
            let handles = frame.items.iter().filter(|item| matches!(item.key, Key::Handle(_)));
            assert_eq!(handles.filter(|item| !item.bounds.overlaps(app(&frame).bounds)).count(), 4);
        }
    }
}

#[test]
fn a_conversation_speaks_the_status_of_every_text() {
    let (_, scene) = stills(true).swap_remove(3);
    let spoken = &scene.nodes.iter().find(|node| node.screen.is_some()).unwrap().description;
    assert!(spoken.contains("Hello: Delivered; Hi; cake: Delivered; Bye: Sending…"), "{spoken}");
}

#[test]
fn mistakes_are_reported_by_name() {
    for (mistake, name) in [("app: lisst", "lisst"), ("app: list, of: Nobody", "Nobody")] {
        let error = compile("screens.md", &GALLERY.replace("app: list", mistake)).unwrap_err();
        assert!(error.to_string().contains(name), "{error}");
    }
}
