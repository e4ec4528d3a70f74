//! The graph: cards on a grid, joined by edges.

use faultline_i18n::tr;
use faultline_model::{Card, Figure, Graph, GraphEdge, Hue};

use super::{CAPTION_HEIGHT, Drawn, EM, FigureNeeds, HEADING, Renderer, Style, panel_items};
use crate::card::{draw_chip_box, is_harmful, tint};
use crate::describe::{colored, has_same_style, join};
use crate::geometry::{Rect, point, rect};
use crate::mark::{Align, Pen, Shape};
use crate::requirements::raise;
use crate::{Casting, Drag, Font, Handle, Item, Layout, Scene, controls};

/// The narrowest and widest room for edges between two columns, in pixels.
const CORRIDOR: (f64, f64) = (16.0, 110.0);
/// The vertical distance of a labeled edge from the middle of its vertices, in pixels.
const LABELED_OFFSET: f64 = 7.0;
/// The longest list that a vertex in the sandbox shows on one line.
const MAX_ITEMS_PER_LINE: usize = 3;

pub(super) static RENDERER: Renderer = Renderer {
    describe,
    include: |needs, figure, _| {
        let Figure::Graph(graph) = figure else { return false };
        FigureNeeds::grow(needs, figure, |needs| needs.include_graph(graph))
    },
    measure: Style::measure_graph,
    dock: |_, _| None,
    draw,
    draw_plot: |_, _, _, _, _| None,
};

fn describe(figure: Figure, scene: &mut Scene, casting: &Casting, _: Option<Drag>) {
    let Figure::Graph(mut graph) = figure else { return };
    for vertex in &mut graph.vertices {
        vertex.card = colored(&vertex.card, casting);
        if scene.has_tools {
            fold_list(&mut vertex.card.text);
        }
    }
    graph.key.retain(|entry| graph.vertices.iter().any(|vertex| has_same_style(entry, &vertex.card)));
    scene.figure = Some(Figure::Graph(graph));
}

/// Breaks a long list in the middle, because the sandbox's panel has more height than width.
fn fold_list(text: &mut String) {
    let commas: Vec<usize> = text.match_indices(',').map(|(index, _)| index).collect();
    if commas.len() >= MAX_ITEMS_PER_LINE && !text.contains('\n') {
        text.insert(commas[commas.len() / 2] + 1, '\n');
    }
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let ((bounds, style, needs), Figure::Graph(graph)) = (layout.figure.as_ref()?, scene.figure.as_ref()?)
    else {
        return None;
    };
    let (mut pen, inner) = style.draw_panel(*bounds);
    let (label, boxes) = style.draw_graph(&mut pen, graph, needs, inner);
    let mut buttons = vec![];
    for (index, (vertex, place)) in graph.vertices.iter().zip(boxes).enumerate() {
        match style.vertex_button(scene, index, &vertex.card, place) {
            Some(button) => buttons.push(button),
            None => style.draw_vertex(&mut pen, place, &vertex.card),
        }
    }
    panel_items(*bounds, pen, label, buttons)
}

/// The largest extent of a graph during a run.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Needs {
    /// For each column, the widest text and the widest tag or heading, in ems.
    columns: Vec<[f64; 2]>,
    last_half_row: u16,
    /// The most lines in one vertex.
    lines: f64,
    /// The lines per row that keep vertices in the same column apart.
    lines_per_row: f64,
    edge_label: f64,
    has_headings: bool,
}

fn line_count(card: &Card) -> f64 {
    (card.text.lines().count().max(1) + usize::from(!card.tag.is_empty())) as f64
}

impl Needs {
    fn column(&mut self, index: usize) -> &mut [f64; 2] {
        self.columns.resize(self.columns.len().max(index + 1), [0.0; 2]);
        &mut self.columns[index]
    }
}

impl FigureNeeds {
    fn include_graph(&mut self, graph: &Graph) {
        raise(&mut self.title, EM.width(&graph.title));
        self.include_key(&graph.key);
        let needs = &mut self.graph;
        needs.has_headings |= !graph.columns.is_empty();
        for (index, heading) in graph.columns.iter().enumerate() {
            // A heading may be a little wider than its column, because it has no padding.
            raise(&mut needs.column(index)[1], EM.width(heading) - 0.8);
        }
        for vertex in &graph.vertices {
            let [text, tag] = needs.column(vertex.column.into());
            raise(text, vertex.card.text.lines().map(|line| EM.width(line)).fold(0.0, f64::max));
            raise(tag, EM.width(&vertex.card.tag));
            raise(&mut needs.last_half_row, vertex.half_row);
            raise(&mut needs.lines, line_count(&vertex.card));
            raise(&mut needs.lines_per_row, 1.0);
            for below in
                graph.vertices.iter().filter(|it| it.column == vertex.column && it.half_row > vertex.half_row)
            {
                let lines = line_count(&vertex.card) + line_count(&below.card);
                raise(&mut needs.lines_per_row, lines / f64::from(below.half_row - vertex.half_row));
            }
        }
        for edge in &graph.edges {
            raise(&mut needs.edge_label, EM.width(&edge.label));
        }
    }
}

impl Style {
    fn vertex_font(self) -> Font {
        Font::bold(match self.row {
            70.0.. => self.text.size,
            50.0.. => 20.0,
            _ => self.tag.size,
        })
    }

    fn vertex_height(self, lines: f64) -> f64 {
        lines * (self.vertex_font().size * 1.2).round() + self.padding
    }

    fn column_width(self, [text, tag]: [f64; 2]) -> f64 {
        (text * self.vertex_font().size).max(tag * HEADING.size) + self.padding * 1.2 + 6.0
    }

    /// Returns the height of the tallest vertex, or of two labeled edges if that's more.
    fn tallest(self, needs: &Needs) -> f64 {
        let labels = if needs.edge_label > 0.0 { 2.0 * (LABELED_OFFSET + CAPTION_HEIGHT + 4.0) } else { 0.0 };
        self.vertex_height(needs.lines).max(labels)
    }

    fn row_pitch(self, needs: &Needs) -> f64 {
        self.vertex_height(needs.lines_per_row) + self.gap * 1.4
    }

    fn graph_header(self, needs: &FigureNeeds) -> f64 {
        f64::from(u8::from(needs.title > 0.0) + u8::from(needs.graph.has_headings)) * self.header()
    }

    fn measure_graph(self, needs: &FigureNeeds, max_width: f64) -> (f64, f64, bool) {
        let (graph, frame) = (&needs.graph, 2.0 * self.padding);
        let columns: f64 = graph.columns.iter().map(|&column| self.column_width(column)).sum();
        let corridors = graph.columns.len().saturating_sub(1) as f64;
        let label = graph.edge_label * HEADING.size;
        let width_with = |corridor: f64| frame + columns + corridors * (corridor + label);
        let key = needs.key.iter().map(|entry| super::key_entry_width(entry) + 12.0).sum::<f64>().min(340.0);
        let width = width_with(CORRIDOR.1).max(frame + key.max(needs.title * HEADING.size)).min(max_width);
        let rows = f64::from(graph.last_half_row) / 2.0 * self.row_pitch(graph) + self.tallest(graph);
        let height = frame + self.graph_header(needs) + rows + self.gap + needs.key_height(width - frame);
        (width, height, width_with(CORRIDOR.0 + self.gap - 3.0) > max_width)
    }

    /// Returns the widest that each column has been, so that vertices stay put, or its present size if that's all that fits.
    fn column_sizes(self, graph: &Graph, needs: &FigureNeeds, width: f64) -> Vec<[f64; 2]> {
        let widest = &needs.graph.columns;
        let with_corridors: f64 = widest.iter().map(|&column| self.column_width(column) + CORRIDOR.0).sum();
        if with_corridors - CORRIDOR.0 <= width + 0.5 {
            return widest.clone();
        }
        let mut present = FigureNeeds::new(needs.kind);
        present.include_graph(graph);
        present.graph.columns
    }

    /// Draws everything but the vertices. Returns the text alternative, and the bounds of each vertex.
    fn draw_graph(
        self,
        pen: &mut Pen,
        graph: &Graph,
        needs: &FigureNeeds,
        mut rest: Rect,
    ) -> (String, Vec<Rect>) {
        needs.draw_key(pen, &graph.key, &mut rest);
        rest.take_bottom(self.gap);
        let mut header = rest.take_top(self.graph_header(needs));
        if needs.title > 0.0 {
            let line = Rect { height: 17.0, ..header.take_top(self.header()) };
            pen.text("dim", line, Align::Left, Font::bold(14.0), &graph.title);
        }
        let sizes = self.column_sizes(graph, needs, rest.width);
        let needs = &needs.graph;
        let widths = || sizes.iter().map(|&column| self.column_width(column));
        let (spare, corridors) = (rest.width - widths().sum::<f64>(), sizes.len().saturating_sub(1) as f64);
        let corridor = (spare / corridors.max(1.0)).min(CORRIDOR.1 + needs.edge_label * HEADING.size);
        if corridor < CORRIDOR.0 - 0.5 && corridors > 0.0 {
            pen.clip(tr!("the graph"));
        }
        let mut left = rest.x + (spare - corridor * corridors) / 2.0;
        let columns: Vec<Rect> = widths()
            .map(|width| {
                left += width + corridor;
                rect(left - width - corridor, header.y, width, 17.0)
            })
            .collect();
        for (heading, column) in graph.columns.iter().zip(&columns) {
            // A backing shows that the column's vertices belong to its heading.
            let backing = Rect { height: rest.bottom() + self.gap / 2.0 - column.y, ..*column }.inflated(2.5);
            let backing = Rect::around(
                backing.center(),
                backing.width + (corridor * 0.2).min(self.padding),
                backing.height,
            );
            if !heading.is_empty() {
                pen.rect("region", backing, 11.0);
            }
            pen.text("heading", *column, Align::Center, HEADING, heading);
        }
        let rows = f64::from(needs.last_half_row) / 2.0;
        let pitch = (rest.height - self.tallest(needs)) / rows.max(0.5);
        let top = rest.center().y - rows * pitch / 2.0;
        let bounds = |vertex: &faultline_model::Vertex| {
            let column = columns.get(usize::from(vertex.column)).copied().unwrap_or_default();
            let center = point(column.center().x, top + f64::from(vertex.half_row) / 2.0 * pitch);
            Rect::around(center, column.width, self.vertex_height(line_count(&vertex.card)))
        };
        let boxes: Vec<Rect> = graph.vertices.iter().map(bounds).collect();
        let mut spoken = vec![graph.title.clone()];
        for edge in &graph.edges {
            if let (Some(from), Some(to)) =
                (boxes.get(usize::from(edge.from)), boxes.get(usize::from(edge.to)))
            {
                draw_edge(pen, edge, *from, *to);
            }
        }
        for vertex in &graph.vertices {
            let heading = graph.columns.get(usize::from(vertex.column)).map_or("", String::as_str);
            let state = graph.key.iter().find(|entry| has_same_style(entry, &vertex.card));
            let text = vertex.card.text.replace('\n', ", ");
            spoken
                .push(join(", ", &[heading, &text, &vertex.card.tag, state.map_or("", |entry| &entry.text)]));
        }
        let name = |index: u16| {
            graph
                .vertices
                .get(usize::from(index))
                .and_then(|it| it.card.text.lines().next())
                .unwrap_or_default()
        };
        for edge in graph.edges.iter().filter(|edge| !edge.label.is_empty()) {
            spoken.push(tr!(
                "{message} from {from} to {to}",
                message = edge.label,
                from = name(edge.from),
                to = name(edge.to)
            ));
        }
        spoken.retain(|sentence| !sentence.is_empty());
        (spoken.join(". "), boxes)
    }

    /// Returns the button that replaces a vertex, if a request is named after it.
    fn vertex_button(self, scene: &Scene, index: usize, card: &Card, bounds: Rect) -> Option<Item> {
        let handle = scene.handles.iter().find(|it| scene.vertex_of(it.gesture, &it.text) == Some(index))?;
        let node = scene.node(handle.gesture.node()?)?;
        let face =
            Handle { text: card.text.clone(), hue: is_harmful(card).then_some(Hue::Red), ..handle.clone() };
        let bounds = Rect::around(bounds.center(), bounds.width, bounds.height + 12.0);
        let button = controls::screen_button(&face, node, bounds, self.vertex_font());
        Some(Item { is_solid: false, label: controls::name(handle, node), ..button })
    }

    fn draw_vertex(self, pen: &mut Pen, bounds: Rect, card: &Card) {
        // An edge that skips a column passes behind the vertex, even if the vertex has no fill.
        pen.rect("cover", bounds, 9.0);
        draw_chip_box(pen, bounds, card);
        let mut rest = Rect::around(bounds.center(), bounds.width - 4.0, bounds.height - self.padding);
        let (line_height, class) =
            (rest.height / line_count(card), if card.struck_out { "tinted struck" } else { "tinted" });
        if !card.tag.is_empty() {
            *pen.text("tinted", rest.take_bottom(line_height), Align::Center, HEADING, &card.tag) =
                Some(tint(card));
        }
        for line in card.text.lines() {
            *pen.text(class, rest.take_top(line_height), Align::Center, self.vertex_font(), line) =
                Some(tint(card));
        }
    }
}

/// Draws an edge between the facing sides of two vertices. Labeled edges that point right run above those that
/// point left, so both halves of a cycle can be read.
fn draw_edge(pen: &mut Pen, edge: &GraphEdge, from: Rect, to: Rect) {
    let sign = if from.x < to.x { 1.0 } else { -1.0 };
    let offset = if edge.label.is_empty() { 0.0 } else { -sign * LABELED_OFFSET };
    let side = |bounds: Rect, sign: f64| {
        point(bounds.center().x + sign * bounds.width / 2.0, bounds.center().y + offset)
    };
    let (start, end) = (side(from, sign), side(to, -sign));
    let middle = start.toward(end, 0.5);
    let class = if edge.hue.is_some() { "edge colored" } else { "edge" };
    *pen.add(class, Shape::Curve([start, point(middle.x, start.y), point(middle.x, end.y), end])) = edge.hue;
    if !edge.label.is_empty() {
        *pen.arrowhead(class, point(end.x - sign * 2.0, end.y), point(sign, 0.0), 6.0) = edge.hue;
        let center = point(middle.x, middle.y - sign * (CAPTION_HEIGHT / 2.0 + 4.0));
        let bounds = Rect::around(center, (end.x - start.x).abs(), CAPTION_HEIGHT);
        *pen.text("tinted", bounds, Align::Center, HEADING, &edge.label) =
            Some(edge.hue.unwrap_or(Hue::Slate));
    }
}
