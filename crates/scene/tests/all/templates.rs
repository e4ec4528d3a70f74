//! The named templates: their forms, their sizes, and what happens when one doesn't fit.

use faultline_model::{Body, NodeId};
use faultline_scene::{
    Arrangement, Canvas, Frame, Key, NodeMap, Point, Scene, Staging, WINDOWS, Window, check,
};

use crate::fixtures::{self, node, send};
use crate::item;

fn servers(count: u16) -> Scene {
    let server = |id| node(id, "server", &format!("S{}", id + 1), Body::Server, "term 1", vec![]);
    let mut scene = Scene { nodes: (0..count).map(server).collect(), ..Scene::default() };
    (1..count).for_each(|to| send(&mut scene, 0, to, "Hi", 50));
    scene
}

fn draw(arrangement: Arrangement, scene: &Scene, window: Window) -> Frame {
    Staging { arrangement, ..Staging::default() }.still(scene, Canvas::lesson(window, false))
}

fn map(wide: &[&str], tall: &[&str]) -> Arrangement {
    let [wide, tall] = [wide, tall].map(|lines| lines.iter().map(|&line| line.to_owned()).collect());
    Arrangement::Map(NodeMap { wide, tall })
}

fn places<const N: usize>(mut frame: Frame) -> [Point; N] {
    std::array::from_fn(|id| item(&mut frame, Key::Node(NodeId(id as u16))).bounds.center())
}

#[test]
fn a_cluster_of_three_to_seven_has_full_size_machines_on_discs_in_every_window() {
    for (count, window) in (3..=7).flat_map(|count| WINDOWS.map(|window| (count, window))) {
        let scene = servers(count);
        let frame = draw(Arrangement::Cluster, &scene, window);
        let discs =
            frame.items.iter().flat_map(|item| &item.marks).filter(|mark| mark.class == "disc").count();
        assert_eq!((check(&frame), frame.misfit, discs), (vec![], None, count.into()), "{count} at {window}");
        assert!(frame.machine_height(&scene) >= Some(window.min_machine_height()), "{count} at {window}");
    }
}

#[test]
fn every_side_of_a_triangle_has_a_lane_for_each_direction() {
    let mut scene = servers(3);
    scene.nodes.push(node(3, "client", "A client with a long name", Body::Ana, "", vec![]));
    send(&mut scene, 1, 2, "A long label for a short wire", 50);
    for window in WINDOWS {
        let frame = draw(Arrangement::Cluster, &scene, window);
        let wires = frame.items.iter().filter(|item| matches!(item.key, Key::Wire(..)));
        assert_eq!(wires.map(|wire| wire.marks.len()).collect::<Vec<_>>(), [2; 3], "{window}");
    }
}

#[test]
fn a_map_has_a_wide_and_a_tall_form() {
    let (arrangement, scene) = (map(&["S1 S2", "S1 S3|S9"], &["S1", "S3 S2"]), servers(3));
    let [s1, s2, s3] = places(draw(arrangement.clone(), &scene, Window::LAPTOP));
    assert!(s1.x < s2.x && s2.x == s3.x && s2.y < s1.y && s1.y < s3.y);
    let [s1, s2, s3] = places(draw(arrangement, &scene, Window::EMBED));
    assert!(s1.y < s2.y && s2.y == s3.y && s3.x < s1.x && s1.x < s2.x);
}

#[test]
fn a_template_that_does_not_fit_is_reported_and_the_default_is_drawn() {
    for (arrangement, scene) in [
        (Arrangement::Cluster, servers(2)),
        (Arrangement::Pair, servers(3)),
        (Arrangement::Rows, servers(3)),
        (Arrangement::Sites, servers(2)),
        (map(&["S1 S2"], &[]), servers(3)),
        (Arrangement::Chain, fixtures::raft().1),
    ] {
        let name = arrangement.slug();
        let frame = draw(arrangement, &scene, Window::LAPTOP);
        assert_eq!((frame.misfit, check(&frame)), (Some(name), vec![]));
    }
}

/// The browser tests expect the same sizes.
#[test]
fn canvases_match_the_style_sheets() {
    let canvases =
        [Window::LAPTOP, Window::EMBED, Window::new(820, 1100)].map(|it| Canvas::lesson(it, false));
    assert_eq!(canvases.map(|it| (it.width, it.height)), [(926.0, 554.0), (434.0, 476.0), (820.0, 560.0)]);
}
