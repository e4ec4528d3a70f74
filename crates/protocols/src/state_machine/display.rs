//! Node summaries, message labels, the verdict and the table of applied commands.

use faultline_model::prelude::*;
use faultline_model::{Table, TableRow};

use super::properties::{causal_order, fifo_order, state_machine_safety};
use super::{Balance, Command, Global, Knobs, Msg, Op, Order, Replica};

impl ProtocolDisplay for Replica {
    type DisplayState = ();

    fn summary(&self, _: &Knobs, _: &Cast, _: &()) -> NodeSummary {
        const MAX_CARDS: usize = 10;
        let recent = &self.log[self.log.len().saturating_sub(MAX_CARDS)..];
        // A card's color identifies the issuer, and its symbol identifies the operation.
        let card = |command: &Command| {
            let text = if matches!(command.op, Op::Interest(_)) { "%" } else { "+" };
            Card::new(text).detail(format_op(&command.op)).epoch(u64::from(command.issuer.0) + 1).solid(true)
        };
        let log = (!recent.is_empty())
            .then(|| Cell::cards("log", format_commands(recent.iter()), recent.iter().map(card).collect()));
        let summary = if self.is_sequencer {
            NodeSummary::new("sequencer", Body::Bank, Hue::Amber).leader(true)
        } else {
            NodeSummary::new("replica", Body::Bank, Hue::Blue)
        };
        let held_back = format_commands(self.held_back.iter().map(|(_, command)| command));
        summary
            .mood(if held_back.is_empty() { Mood::Fine } else { Mood::Busy })
            .cell("balance", Balance(self.balance).to_compact_string())
            .cells(log)
            .cell_if(!held_back.is_empty(), "held back", held_back)
            .timer_arc("retry")
    }

    fn label(msg: &Msg, _: &Cast) -> MessageLabel {
        match msg {
            Msg::Apply(command) => MessageLabel::new("apply", format_op(&command.op), Hue::Teal),
            Msg::Submit(command) => MessageLabel::new("submit", format_op(&command.op), Hue::Violet),
            Msg::Ordered(sequence, command) => {
                MessageLabel::new("order", format!("{sequence}: {}", format_op(&command.op)), Hue::Amber)
            }
            Msg::Missing(sequence) => MessageLabel::new("missing", format!("from {sequence}"), Hue::Red),
        }
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        let (first, reference, _) = global.nodes().next()?;
        let (last, slowest, _) = global.nodes().min_by_key(|(_, replica, _)| replica.log.len())?;
        let lag = global.nodes().map(|(_, replica, _)| replica.log.len() - slowest.log.len()).max()?;
        let is_cut_off =
            |&id: &NodeId| id != first && conditions.is_running(id) && !conditions.are_connected(id, first);
        let stranded = global
            .cast
            .of_role("replica")
            .find(is_cut_off)
            .filter(|&id| global.params.order == Order::Sequencer && !(global.node)(id).0.is_sequencer);
        Some(if let Err(evidence) = state_machine_safety(global) {
            let text = if global.nodes().all(|(_, replica, _)| replica.balance == reference.balance) {
                tr!("The balances match, but the histories differ")
            } else {
                tr!("Different histories, different balances")
            };
            SystemVerdict::new(Tone::Bad, text, &evidence.nodes)
        } else if let Some(id) = stranded {
            let text =
                tr!("{replica} can’t reach the sequencer, so its commands wait", replica = global.name(id));
            SystemVerdict::new(Tone::Bad, text, &[id])
        } else if lag > 0 {
            let replica = global.name(last);
            let text = trn!("{replica} is {n} command behind", "{replica} is {n} commands behind", lag);
            if lag > 2 || !slowest.held_back.is_empty() {
                SystemVerdict::new(Tone::Warn, text, &[last])
            } else {
                SystemVerdict::new(Tone::Neutral, text, &[])
            }
        } else if let Err(evidence) = fifo_order(global).and(causal_order(global)) {
            SystemVerdict::new(
                Tone::Warn,
                tr!("The replicas agree, but a command overtook an earlier one"),
                &evidence.nodes,
            )
        } else {
            SystemVerdict::new(Tone::Good, tr!("Same commands, same order, same balance"), &[])
        })
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        (kind == FigureKind::Table).then(|| Figure::Table(command_table(global)))
    }

    /// Publishes `replicas.same-commands`, whether all have applied the same commands in any order, and
    /// `replicas.same-balance`.
    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let replicas: Vec<&Replica> = global.nodes().map(|(_, replica, _)| replica).collect();
        vec![
            Observable::new(
                "replicas.same-commands",
                replicas.array_windows().all(|[a, b]| a.applied == b.applied),
            ),
            Observable::new(
                "replicas.same-balance",
                replicas.array_windows().all(|[a, b]| a.balance == b.balance),
            ),
        ]
    }
}

impl Balance {
    /// Formats the balance, omitting the cents if they are zero.
    fn to_compact_string(self) -> String {
        if self.0.is_multiple_of(100) { (self.0 / 100).to_string() } else { self.to_string() }
    }
}

/// Formats an operation's effect on the balance, such as `+100` or `+10%`.
fn format_op(op: &Op) -> String {
    match op {
        Op::Deposit(amount) => format!("+{amount}"),
        Op::Interest(rate) => format!("+{rate}%"),
        Op::Read => "read".to_owned(),
    }
}

fn format_commands<'c>(commands: impl Iterator<Item = &'c Command>) -> String {
    commands.map(|command| format_op(&command.op)).collect::<Vec<_>>().join(" ")
}

/// Tabulates the latest commands that each replica has applied, in order.
fn command_table(global: &Global<'_>) -> Table {
    const MAX_COLUMNS: usize = 5;
    let width = global.nodes().map(|(_, replica, _)| replica.log.len()).fold(2, usize::max);
    let skipped = width.saturating_sub(MAX_COLUMNS);
    let card = |command: &Command| {
        let hue = if matches!(command.op, Op::Interest(_)) { Hue::Violet } else { Hue::Teal };
        Some(Card::new(format_op(&command.op)).hue(hue).solid(true))
    };
    let row = |(node, replica, _): (NodeId, &Replica, bool)| TableRow {
        node,
        cells: replica.log.iter().skip(skipped).map(card).collect(),
        remark: String::new(),
    };
    let rows: Vec<TableRow> = global.nodes().map(row).collect();
    let columns = (skipped + 1..=width).map(|position| format!("#{position}")).collect();
    Table { title: tr!("Applied").into(), columns, rows, key: None }
}
