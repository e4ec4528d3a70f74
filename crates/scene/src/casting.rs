//! A lesson's choice of drawings, colors and names.

use faultline_model::{Body, FigureKind, Hue};
use faultline_sim::NodeView;
use serde::{Deserialize, Serialize};

use crate::ScreenSpec;

/// Overrides of a protocol's default appearance. The default changes nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Casting {
    /// The parts, each keyed by a node's name or by a role in the cast, such as "acceptor". Later entries
    /// override earlier ones, field by field.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub parts: Vec<(String, Part)>,
    /// Colors for the values and messages whose text contains a word, or for messages of a kind. The first
    /// match wins.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub colors: Vec<(String, Hue)>,
    /// The protocol's figure to draw, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub figure: Option<FigureKind>,
    /// How each node's local clock is displayed.
    pub clocks: Clocks,
    /// Whether messages are always drawn as dots, for runs with a steady stream of requests.
    pub dots: bool,
    /// Whether the picture shows the elapsed time.
    pub elapsed: bool,
    /// Whether the learner has the sandbox's tools. Each machine then has one place for the chosen tool's handle.
    #[serde(skip)]
    pub has_tools: bool,
    /// The names of the clients that take tools although they are drawn as screens.
    #[serde(skip)]
    pub fallible_screens: Vec<String>,
}

/// The appearance of one node. A field that is `None` keeps the protocol's default.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Part {
    /// The node's drawing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub drawing: Option<Body>,
    /// The color of the drawing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub color: Option<Hue>,
    /// The name on the card, which may contain spaces. `{n}` expands to the digits in the node's own name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The labels of the values that the card shows, in order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shows: Option<Vec<String>>,
    /// Whether to leave out the node, along with its links and messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hidden: Option<bool>,
    /// Whether the card's values exist only in memory, so that they're struck out while the node is down.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub volatile: Option<bool>,
    /// The names of the nodes whose links to this one are drawn even if no message uses them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub links: Option<Vec<String>>,
    /// The app that the node is drawn as. The drawing and the name are then its user's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub screen: Option<Box<ScreenSpec>>,
}

impl Part {
    /// Returns `true` if the node is left out of the picture.
    pub fn is_hidden(&self) -> bool {
        self.hidden == Some(true)
    }

    /// Removes the screen. If it shows another node's operations, its user's drawing and name go with it.
    pub fn remove_screen(&mut self) {
        if self.screen.take().is_some_and(|screen| !screen.of.is_empty()) {
            (self.drawing, self.name) = (None, None);
        }
    }

    /// Returns the name on the card of the node with the given id.
    pub fn name_for(&self, id: &str) -> String {
        let digits = id.trim_start_matches(|c: char| !c.is_ascii_digit());
        self.name.as_ref().map_or_else(|| id.to_owned(), |name| name.replace("{n}", digits))
    }
}

/// The display of local clocks on the cards.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Clocks {
    /// No clock is shown, even if it's wrong.
    Hidden,
    /// A clock that is wrong shows its offset from true time.
    #[default]
    Offset,
    /// Every clock shows the time of day, in whole seconds.
    TimeOfDay,
    /// Every server has a dial that shows its offset from true time, and its uncertainty or the time of day.
    Analog,
    /// Every clock shows the seconds since the start of the run, with three decimals.
    Seconds,
}

impl Casting {
    /// Returns this casting with the parts, colors and figure of `overrides` taking precedence.
    #[must_use]
    pub fn with(&self, overrides: &Casting) -> Casting {
        Casting {
            parts: [&self.parts[..], &overrides.parts].concat(),
            colors: [&overrides.colors[..], &self.colors].concat(),
            figure: overrides.figure.or(self.figure),
            ..self.clone()
        }
    }

    /// Returns `true` if any node is drawn as a screen.
    pub fn has_screens(&self) -> bool {
        self.parts.iter().any(|(_, part)| part.screen.is_some())
    }

    /// Returns `true` if the sandbox's tools put their handles on `node`. A screen that only shows what a user sees
    /// gets none, unlike one with a role in the protocol, such as a proposer.
    pub fn takes_tools(&self, node: &NodeView) -> bool {
        let part = self.part(node);
        // A figure on the stage leaves a screen no room to spare.
        let is_onlooker = node.is_client && (node.cast_role == "client" || self.figure.is_some());
        let is_user = is_onlooker && part.screen.is_some() && !self.fallible_screens.contains(&node.id);
        !part.is_hidden() && !is_user
    }

    /// Merges all parts that apply to `node`.
    pub fn part(&self, node: &NodeView) -> Part {
        self.part_of(&node.id, node.cast_role)
    }

    /// Returns `true` if the key of a part applies to a node. A key is a role, a name, or a name without its number:
    /// `web` applies to `web-2`.
    pub fn selects(key: &str, name: &str, role: &str) -> bool {
        let number = name.strip_prefix(key).and_then(|rest| rest.strip_prefix('-'));
        key == name
            || key == role
            || number.is_some_and(|number| number.bytes().all(|it| it.is_ascii_digit()))
    }

    /// Like [`Casting::part`], for the node with this name and role.
    pub fn part_of(&self, name: &str, role: &str) -> Part {
        let applies = |(key, _): &&(String, Part)| Casting::selects(key, name, role);
        self.parts.iter().filter(applies).fold(Part::default(), |base, (_, part)| Part {
            drawing: part.drawing.or(base.drawing),
            color: part.color.or(base.color),
            name: part.name.clone().or(base.name),
            shows: part.shows.clone().or(base.shows),
            hidden: part.hidden.or(base.hidden),
            volatile: part.volatile.or(base.volatile),
            links: part.links.clone().or(base.links),
            screen: part.screen.clone().or(base.screen),
        })
    }

    /// Returns the color of the first listed word that appears in any of `texts`.
    pub fn color_of(&self, texts: &[&str]) -> Option<Hue> {
        self.colors_of(texts).next()
    }

    /// Returns the color of every listed word that appears in any of `texts`.
    pub(crate) fn colors_of(&self, texts: &[&str]) -> impl Iterator<Item = Hue> {
        let contains = |text: &str, word: &str| {
            text == word || text.split([' ', ',', '=', '(', ')', '’']).any(|other| other == word)
        };
        let entries =
            self.colors.iter().filter(move |(word, _)| texts.iter().any(|text| contains(text, word)));
        entries.map(|(_, hue)| *hue)
    }
}
