//! Shows a step's text one card at a time on a phone, in an embed, and wherever else the page is compact.
//!
//! The whole text is always rendered. The pane names the parts on the visible card, and `style/phone.css` hides the rest.

use faultline_player::Player;
use faultline_player::activity::{DesignState, DialState};
use faultline_player::deck::{Card, CardKind, Deck, Part};
use faultline_player::runner::{LessonRunner, Screen};
use leptos::ev::MouseEvent;
use leptos::html::Div;

use super::goals::latest_news;
use super::player::LessonPlayer;
use super::rule_card::LiveRules;
use super::scroll::{overflows, scroll_to_top};
use crate::ui::widgets::{Icon, focus_on, hand_off_focus};
use crate::ui::*;

/// Returns the element that holds the visible card, or `None` if the whole text is shown at once.
pub fn card_element() -> Option<web_sys::Element> {
    document().query_selector(".compact :not(#first) > .plain [data-card] > .lesson-page").ok()?
}

handle! {
    /// The learner's place among the cards of the current step.
    Pager of PagerState
}

pub struct PagerState {
    player: LessonPlayer,
    deck: Memo<Deck>,
    /// The cards that have overflowed in this step.
    crowded: RwSignal<Vec<CardKind>>,
    /// The card that the learner is reading instead of the current one.
    turned_to: RwSignal<Option<CardKind>>,
    /// The index of the visible card.
    index: Memo<usize>,
    /// Whether the text is shown as cards.
    is_active: RwSignal<bool>,
    /// Whether the step has a rule card beside its text.
    pub has_rules: RwSignal<bool>,
    /// Whether the learner has opened the folded rule card.
    pub shows_rules: RwSignal<bool>,
    pane: NodeRef<Div>,
}

impl Pager {
    /// Creates a pager, and provides it as context.
    pub fn provide(player: LessonPlayer) -> Pager {
        let (crowded, turned_to) = (RwSignal::new(vec![]), RwSignal::new(Some(CardKind::Intro)));
        let deck = Memo::new(move |_| player.read(|it| Deck::new(it, &crowded.read())));
        let index = Memo::new(move |_| {
            let (deck, kind) = (deck.read(), turned_to.get());
            deck.cards.iter().position(|card| Some(card.kind) == kind).unwrap_or(deck.current)
        });
        let (is_active, pane) = (RwSignal::new(false), NodeRef::new());
        let (has_rules, shows_rules) = (RwSignal::new(false), RwSignal::new(false));
        let pager = Pager::from_signals(PagerState {
            player,
            deck,
            crowded,
            turned_to,
            index,
            is_active,
            has_rules,
            shows_rules,
            pane,
        });
        pager.follow_player();
        pager.keep_fitted();
        provide_context(pager);
        pager
    }

    /// Opens each step at its introduction, and turns to the current card when the learner acts or gets a result.
    fn follow_player(self) {
        let PagerState { player, deck, .. } = *self;
        let news = Memo::new(move |_| {
            let current = deck.with(|deck| deck.cards[deck.current]);
            let has_acted = player.test(Player::has_acted);
            let shows_verdict = current.kind == CardKind::Result || current.parts.contains(&Part::Slider);
            player.read(|it| {
                let moves = it.task().map(|task| (task.moves_made().count(), task.is_over()));
                let value = it.activity().dial().and_then(DialState::value);
                let has_verdict = shows_verdict && it.run().is_some_and(|run| run.has_finished);
                let design = it.activity().design().map(DesignState::phase);
                (it.runner().screen(), design, current.kind, has_acted, moves, value, has_verdict)
            })
        });
        effect(move |previous: Option<Screen>| {
            let (screen, design, ..) = news.get();
            let is_new_step = previous != Some(screen);
            // Each phase of a design puts other parts on its cards.
            if is_new_step || design.is_some() {
                self.crowded.set(vec![]);
            }
            self.turned_to.set(is_new_step.then_some(CardKind::Intro));
            screen
        });
    }

    fn keep_fitted(self) {
        let size = use_element_size(self.pane);
        effect(move |previous: Option<f64>| {
            let area = size.width.get() * size.height.get();
            // Until it's first measured, the pane has no area.
            if previous.is_some_and(|before| before > 0.0 && area > before) {
                self.crowded.set(vec![]);
            }
            self.refit();
            area
        });
        effect(move |previous: Option<CardKind>| {
            // Any change to the player may lengthen the text.
            self.player.read(|_| self.refit());
            let kind = self.card().kind;
            if previous != Some(kind) && self.is_active.get_untracked() {
                scroll_to_top();
            }
            kind
        });
    }

    /// Takes the context off the visible card if it overflows, before the next frame is painted.
    pub fn refit(self) {
        request_animation_frame(move || {
            // The pane may have been removed since.
            if self.is_active.try_get_untracked().is_none() {
                return;
            }
            let (card, element) = (untrack(|| self.card()), card_element());
            self.is_active.set_if_changed(element.is_some());
            if !card.context.is_empty() && element.is_some_and(|it| overflows(&it)) {
                self.crowded.update(|crowded| crowded.push(card.kind));
            }
        });
    }

    /// Returns the visible card. Reactive.
    pub fn card(self) -> Card {
        self.deck.read().cards[self.index.get()]
    }

    /// Returns `true` if this card is shown, and the others are hidden. Reactive.
    pub fn shows(self, kind: CardKind) -> bool {
        self.is_active.get() && self.card().kind == kind
    }

    /// Returns `true` if there is no other card to turn to. Reactive.
    pub fn has_one_card(self) -> bool {
        self.deck.read().cards.len() == 1
    }

    pub fn turn_to(self, kind: CardKind) {
        self.turned_to.set(Some(kind));
    }

    /// Returns the text of the main button while it leads from the introduction to the current card. Reactive.
    pub fn intro_action(self) -> Option<&'static str> {
        let deck = self.deck.read();
        match deck.cards[deck.current].kind {
            _ if !self.shows(CardKind::Intro) => None,
            CardKind::Intro => None,
            CardKind::Choices => Some(tr!("Show the choices")),
            CardKind::Task => Some(tr!("Try it")),
            CardKind::Result | CardKind::FollowUp => Some(tr!("Show the result")),
        }
    }

    /// Turns from the introduction to the current card.
    pub fn leave_intro(self) {
        self.turned_to.set(None);
        request_animation_frame(|| _ = focus_on(".lesson-step-title"));
    }

    /// Renders the buttons that turn to the previous and the next card.
    pub fn buttons(self) -> View {
        let button = move |offset: isize, icon: Icon| {
            let target = Memo::new(move |_| {
                let card = *self.deck.read().cards.get(self.index.get().checked_add_signed(offset)?)?;
                (self.is_active.get() && self.intro_action().is_none()).then_some(card.kind)
            });
            move || {
                let kind = target.get()?;
                let turn = move |event| {
                    hand_off_focus(&event, ".lesson-foot", ".turn, #go");
                    self.turn_to(kind);
                };
                let is_forward = offset > 0;
                Some(
                    view! { <button type="button" class="turn" class:forward=is_forward on:click=turn>{icon.view()}{name(kind)}</button> },
                )
            }
        };
        view! { {button(-1, Icon::Back)} {button(1, Icon::Forward)} }
    }

    /// Renders the pane, which is a region named `label`, around a step's text and footer.
    pub fn pane(self, label: &'static str, text: View, footer: View) -> View {
        let PagerState { player, pane, has_rules, shows_rules, .. } = *self;
        let layout = use_page_layout();
        effect(move |_| layout.has_bar.set(true));
        on_cleanup(move || layout.has_bar.set(false));
        let is_design = Memo::new(move |_| player.read(|it| it.activity().design().is_some()));
        let is_step = move || player.with(LessonRunner::screen) != Screen::End;
        let card = Memo::new(move |_| is_step().then(|| self.card()));
        let parts = move || {
            let Card { parts, context, .. } = card.get()?;
            Some(parts.iter().chain(context).map(|part| part.as_str()).collect::<Vec<_>>().join(" "))
        };
        let phase = move || if is_step() { player.with(LessonRunner::phase).as_str() } else { "end" };
        let has_chart =
            move || player.with(|runner| runner.current_step().is_some_and(|step| step.chart.is_some()));
        let is_behind = move || self.index.get() < self.deck.read().current;
        // Once the learner has used a card, it stays in front, even if a hint then crowds the introduction off it.
        let keep_card = move |_: MouseEvent| self.turn_to(untrack(|| self.card()).kind);
        view! {
            <section
                class="lesson" class:behind=is_behind class:has-rules=has_rules class:shows-rules=shows_rules class:designing=is_design
                class:has-transport=layout.has_transport class:under-transport=layout.is_transport_unfolded
                aria-label=label data-phase=phase data-chart=has_chart data-news=move || player.read(latest_news)
                data-card=move || card.get().map(|card| card.kind.as_str()) data-parts=parts node_ref=pane
                on:click:capture=keep_card
            >
                <div class="lesson-page">{text}</div>
                <LiveRules player pager=Some(self)/>
                {footer}
            </section>
        }
    }
}

fn name(kind: CardKind) -> &'static str {
    match kind {
        CardKind::Intro => tr!("Intro"),
        CardKind::Choices => tr!("Choices"),
        CardKind::Task => tr!("Task"),
        CardKind::Result => tr!("Result"),
        CardKind::FollowUp => tr!("This run"),
    }
}
