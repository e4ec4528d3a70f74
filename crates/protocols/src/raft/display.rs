//! Node summaries, message labels, observables and the figure of logs.

use faultline_model::prelude::*;
use faultline_model::{LogColumns, LogProgress, LogRow, LogSlot, Logs};

use super::tally::{Answers, tally};
use super::{
    AppendEntries, AppendOutcome, Client, Command, Entry, Log, Msg, Op, Outcome, Raft, RaftParams, ReadMode,
    Request, RequestVote, RequestVoteReply, Ret, Role, Server, configurations, reasons, variants, verdict,
};

type Global<'a> = GlobalState<'a, Raft>;

/// The number of recent indices in the figure.
const MAX_COLUMNS: u64 = 12;

impl ProtocolDisplay for Raft {
    type DisplayState = Answers;

    const REASON: Option<Explain<Self>> = Some(reasons::reason);

    fn update_display(&self, answers: &mut Answers, step: &Transition<'_, Self>) {
        answers.record(step);
    }

    fn summary(&self, knobs: &RaftParams, cast: &Cast, _: &Answers) -> NodeSummary {
        let server = match self {
            Raft::Server(server) => server,
            Raft::Client(client @ Client { pending, target, queue, .. }) => {
                let summary = NodeSummary::new(msg!("client"), Body::Laptop, Hue::Gray)
                    .mood(if pending.is_some() { Mood::Busy } else { Mood::Fine })
                    .cells([Cell::new(msg!("asks"), cast.name(*target)).detail()]);
                return summary
                    .cells(request_cell(client))
                    .cell_if(!queue.is_empty(), "queue", queue.len())
                    .timer_arc(msg!("retry"));
            }
            Raft::Halted(halted) => {
                let summary = NodeSummary::new(msg!("halted"), Body::Server, Hue::Red).mood(Mood::Worried);
                return NodeSummary {
                    epoch_name: msg!("term"),
                    ..summary.cell(msg!("damaged entry"), halted.damaged_entry)
                };
            }
        };
        let summary = match server.role {
            Role::Follower => NodeSummary::new(msg!("follower"), Body::Server, Hue::Blue),
            Role::PreCandidate => NodeSummary::new("pre-candidate", Body::Server, Hue::Violet),
            Role::Candidate => NodeSummary::new(msg!("candidate"), Body::Server, Hue::Pink),
            Role::Leader => NodeSummary::new(msg!("leader"), Body::Server, Hue::Amber).leader(true),
        };
        let members = server.members.as_ref().map(|members| &members.servers);
        let voters = members.map_or_else(|| cast.of_role("server").count(), SortedSet::len);
        let needed = if knobs.unanimous { voters } else { voters / 2 + 1 };
        let names = members.map(|members| cast.format_names(&members.iter().copied().collect::<Vec<_>>()));
        let is_campaigning = matches!(server.role, Role::Candidate | Role::PreCandidate);
        let is_waiting = is_campaigning || server.role == Role::Leader && !server.pending_requests.is_empty();
        let summary = if is_campaigning { summary.tokens(server.votes.len(), needed) } else { summary };
        let votes = is_campaigning.then(|| Cell::new("votes", format!("{}/{needed}", server.votes.len())));
        summary
            .mood(if is_waiting { Mood::Busy } else { Mood::Fine })
            .epoch(msg!("term"), server.current_term)
            .cells([Cell::cards(msg!("log"), log_summary(&server.log), log_cards(server))])
            .cells([Cell::new(msg!("commit"), server.commit_index).detail()])
            .cells(votes.map(Cell::detail))
            .cells([vote_cell(server, knobs, cast)])
            .cells(read_cells(server, knobs))
            .cells(names.map(|names| Cell::new(msg!("members"), names)))
            .timer_arc(if server.role == Role::Leader { msg!("heartbeat") } else { msg!("election") })
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        let match_label = |index: u64| MessageLabel::new(msg!("match"), tr!("to {index}"), Hue::Teal).reply();
        match msg {
            Msg::RequestVote(request) => vote_request_label(msg!("request vote"), request),
            Msg::RequestVoteReply(reply) => vote_reply_label(msg!("grant vote"), msg!("refuse vote"), reply),
            Msg::PreVote(request) => vote_request_label(msg!("ask for pre-vote"), request),
            Msg::PreVoteReply(reply) => vote_reply_label(msg!("would vote"), msg!("would not vote"), reply),
            Msg::AppendEntries(request) => append_entries_label(request),
            Msg::AppendEntriesReply(reply) => match reply.outcome {
                AppendOutcome::Success { match_index } if reply.had_entries.0 => {
                    MessageLabel::new(msg!("store"), tr!("to {index}", index = match_index), Hue::Teal)
                        .reply()
                }
                AppendOutcome::Success { match_index } => match_label(match_index).hidden(),
                AppendOutcome::Failure { prev_log_index, .. } => {
                    MessageLabel::new(msg!("refuse"), tr!("no match at {prev_log_index}"), Hue::Red).reply()
                }
            },
            Msg::InstallSnapshot(install) => {
                let last_index = install.snapshot.last_included_index;
                MessageLabel::new(msg!("snapshot"), format!("1–{last_index}"), Hue::Teal)
            }
            Msg::InstallSnapshotReply(reply) => match_label(reply.last_included_index),
            Msg::Request(request) => MessageLabel::new(msg!("ask"), &request.op, Hue::Gray),
            Msg::Response(response) => match &response.outcome {
                Outcome::Done(result) => MessageLabel::new(msg!("answer"), result, Hue::Green).reply(),
                Outcome::NotLeader(hint) => {
                    let hint =
                        hint.map_or_else(String::new, |leader| tr!("try {node}", node = cast.name(leader)));
                    MessageLabel::new(msg!("not leader"), hint, Hue::Red).reply()
                }
            },
            Msg::LeaderNotice(_) => MessageLabel::new(msg!("leader"), "", Hue::Amber).hidden(),
            Msg::FindLeader(_) => MessageLabel::new("who leads?", "", Hue::Gray).hidden(),
            Msg::Departed(_) => MessageLabel::new("departed", "", Hue::Gray).reply(),
            Msg::Confirm(_) => MessageLabel::new("still leader?", "", Hue::Teal),
            Msg::ConfirmReply(reply) => {
                MessageLabel::new(msg!("confirm"), tr!("term {term}", term = reply.term), Hue::Teal).reply()
            }
            Msg::TimeoutNow(_) => MessageLabel::new(msg!("take over"), "", Hue::Amber),
        }
    }

    fn verdict(global: &Global<'_>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        verdict::judge(global, conditions)
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        match kind {
            FigureKind::Logs => Some(Figure::Logs(logs(global))),
            FigureKind::Tally if global.params.members > 0 => {
                Some(Figure::Tally(configurations::tally(global)))
            }
            FigureKind::Tally => Some(Figure::Tally(tally(global))),
            _ => None,
        }
    }

    /// Returns these observables, with "none" or 0 for a missing value:
    ///
    /// - `leader.name` and `leader.term`, for the most recent term that elected a leader
    /// - `election.failed`, the terms since the last one that elected a leader
    /// - `servers.down`, the number of crashed servers
    /// - `log.committed`, the highest index that any leader has committed
    /// - `log.stuck`, whether a leader's log ends in an uncommitted entry from an earlier term that a majority stores
    /// - `log.lag`, the number of entries by which the shortest log trails the longest
    /// - `log.conflict`, whether two logs have different entries at the same index
    /// - `log.at-risk`, whether a log conflicts with the committed entries, and ends in a later term
    /// - `log.overwritten`, the number of servers that have had to replace an entry, and `log.lost`, a committed entry
    ///   that one of them replaced
    /// - `s1.term`, `s1.last-index`, `s1.last-entry` and `s1.overwritten` (the entry that it most
    ///   recently had to replace), for each server
    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let elected = global.ghost.leaders.last_key_value();
        let leader_term = elected.map_or(0, |(&term, _)| term);
        let down = global.nodes().filter(|(_, node, is_up)| !is_up && !matches!(node, Raft::Client(_)));
        let committed = &global.ghost.committed_log;
        let logs = || servers(global).filter_map(|(_, server)| Some(&server?.log));
        let lengths = || logs().map(Log::last_index);
        let overwriters = servers(global).filter(|(_, it)| it.is_some_and(|it| it.overwritten.0.is_some()));
        let text =
            |entry: Option<&Entry>| entry.map_or_else(|| "none".to_owned(), |it| short_text(&it.command));
        let mut observables = vec![
            Observable::new(
                "leader.name",
                elected.map_or("none", |(_, elected)| global.name(elected.leader)),
            ),
            Observable::new("leader.term", leader_term),
            Observable::new("election.failed", latest_term(global).saturating_sub(leader_term)),
            Observable::new("servers.down", down.count()),
            Observable::new("log.committed", committed.last_index()),
            Observable::new("log.stuck", is_stuck(global)),
            Observable::new("log.lag", lengths().max().unwrap_or(0) - lengths().min().unwrap_or(0)),
            Observable::new("log.conflict", logs().any(|a| logs().any(|b| conflict(a, b)))),
            Observable::new(
                "log.at-risk",
                logs().any(|log| conflict(log, committed) && log.last_term() > committed.last_term()),
            ),
            Observable::new("log.overwritten", overwriters.count()),
            Observable::new("log.lost", text(verdict::lost_entry(global).map(|(_, entry)| entry))),
        ];
        // An observable named after one of Figure 7's lowercase servers would hide that server's fields.
        for (id, server) in servers(global).filter(|(id, _)| global.name(*id).starts_with('S')) {
            let name = |quantity: &str| format!("{}.{quantity}", global.name(id).to_ascii_lowercase());
            let log = server.map(|server| &server.log);
            let overwritten = server.and_then(|server| server.truncated().next());
            observables.extend([
                Observable::new(name("term"), server.map_or(0, |server| server.current_term)),
                Observable::new(name("last-index"), log.map_or(0, Log::last_index)),
                Observable::new(name("last-entry"), text(log.and_then(|log| log.get(log.last_index())))),
                Observable::new(name("overwritten"), text(overwritten.map(|(_, entry)| entry))),
            ]);
        }
        observables.extend(configurations::observables(global));
        observables
    }
}

/// Shows the server's vote in its current term, and whether a restart would erase it.
fn vote_cell(server: &Server, knobs: &RaftParams, cast: &Cast) -> Cell {
    let vote = match server.voted_for {
        Some(id) => Card::new(tr!("voted {candidate}", candidate = cast.name(id))).solid(true),
        None => Card::new(tr!("no vote")),
    };
    Cell::row(msg!("vote"), [vote])
        .stored(if variants::saves_vote(server, knobs) { Storage::Disk } else { Storage::Memory })
        .detail()
}

impl Server {
    /// Returns the entries that the latest conflict removed from the log, with their indices.
    pub(super) fn truncated(&self) -> impl Iterator<Item = (u64, &Entry)> {
        self.overwritten.0.as_deref().into_iter().flat_map(|(first, entries)| (*first..).zip(entries))
    }

    /// Returns the truncated entries that the log hasn't regained.
    fn erased(&self) -> impl Iterator<Item = (u64, &Entry)> {
        self.truncated().filter(move |&(index, old)| self.log.get(index) != Some(old))
    }
}

fn entry_card(entry: &Entry) -> Card {
    Card::new(short_text(&entry.command)).tag(tr!("term {term}", term = entry.term)).epoch(entry.term)
}

/// Renders the end of the log in the style of Figures 6 to 8, with one card per entry showing its term.
fn log_cards(server: &Server) -> Vec<Card> {
    const MAX_CARDS: usize = 12;
    let mut cards: Vec<Card> = server
        .log
        .iter()
        .rev()
        .take(MAX_CARDS)
        .map(|(index, entry)| {
            let card = Card::new(entry.term).detail(&entry.command);
            card.epoch(entry.term).solid(index <= server.commit_index)
        })
        .collect();
    cards.reverse();
    cards
}

/// Formats the most recent terms as a run-length summary, such as `1×3 4×2 5`.
fn log_summary(log: &Log) -> String {
    const MAX_RUNS: usize = 4;
    let mut runs: Vec<(u64, u64)> = Vec::with_capacity(MAX_RUNS + 1);
    for (_, entry) in log.iter().rev() {
        match runs.last_mut() {
            Some((term, count)) if *term == entry.term => *count += 1,
            _ => runs.push((entry.term, 1)),
        }
        if runs.len() > MAX_RUNS {
            break;
        }
    }
    let is_truncated = runs.len() > MAX_RUNS || log.base_index() > 0;
    let labels = runs.iter().take(MAX_RUNS).rev().map(|&(term, count)| match count {
        1 => term.to_string(),
        _ => format!("{term}×{count}"),
    });
    let parts: Vec<String> = is_truncated.then(|| "…".to_owned()).into_iter().chain(labels).collect();
    if parts.is_empty() { "empty".to_owned() } else { parts.join(" ") }
}

fn vote_request_label(verb: &str, request: &RequestVote) -> MessageLabel {
    let text = match request.last_log_index {
        0 => msg!("log empty").to_owned(),
        last => tr!("last index {last}, term {term}", term = request.last_log_term),
    };
    MessageLabel::new(verb, text, Hue::Violet)
}

fn vote_reply_label(granted_verb: &str, denied_verb: &str, reply: &RequestVoteReply) -> MessageLabel {
    let verb = if reply.vote_granted { granted_verb } else { denied_verb };
    let hue = if reply.vote_granted { Hue::Violet } else { Hue::Red };
    MessageLabel::new(verb, "", hue).reply()
}

fn append_entries_label(request: &AppendEntries) -> MessageLabel {
    let first = request.prev_log_index + 1;
    match &request.entries[..] {
        [] => MessageLabel::new(msg!("heartbeat"), "", Hue::Teal).pulse(),
        [entry] => MessageLabel::new(msg!("append"), format!("{first}: {}", entry.command), Hue::Teal),
        entries => {
            let last = request.prev_log_index + entries.len() as u64;
            MessageLabel::new(msg!("append"), format!("{first}–{last}"), Hue::Teal)
        }
    }
}

/// Returns each server with its state, including crashed ones. A halted server has no readable state.
pub(super) fn servers<'l>(global: &'l Global<'_>) -> impl Iterator<Item = (NodeId, Option<&'l Server>)> {
    global.nodes().filter_map(|(id, node, _)| match node {
        Raft::Server(server) => Some((id, Some(&**server))),
        Raft::Halted(_) => Some((id, None)),
        Raft::Client(_) => None,
    })
}

/// Abbreviates a write of a word to that word. A number keeps its register, or it could pass for a term.
pub(super) fn short_text(command: &Command) -> String {
    match command {
        Command::Execute(Op::Write(_, value) | Op::WriteAt(.., value) | Op::Append(_, value), _)
            if value.starts_with(char::is_alphabetic) =>
        {
            value.to_string()
        }
        Command::Execute(Op::Learn(server), _) => format!("(+{server})"),
        Command::Execute(Op::Configure(servers), _) => {
            configurations::short_names(&servers.0.iter().map(|server| server.0).collect())
        }
        _ => command.to_string(),
    }
}

/// Lays out the ends of the logs as in Raft Fig. 6. An entry is solid once any leader has committed it, even
/// on servers that don't know that yet.
fn logs(global: &Global<'_>) -> Logs {
    let last_indices = servers(global).filter_map(|(_, server)| Some(server?.log.last_index()));
    let longest = last_indices.max().unwrap_or(0);
    let first = longest.saturating_sub(MAX_COLUMNS) + 1;
    // A long erased tail mustn't scroll the live entries away.
    let last = |server: &Server| {
        server.erased().map(|(index, _)| index).fold(server.log.last_index(), u64::max).min(longest + 1)
    };
    let slot = |server: &Server, index: u64| {
        if index <= server.log.base_index() {
            return LogSlot::new(Card::new(tr!("snapshot")).hue(Hue::Gray).solid(true));
        }
        let entry = server.log.get(index);
        let erased = server.erased().find(|(at, _)| *at == index);
        // Without a safety rule, a later leader can commit a second entry at the same index.
        let mut leaders = servers(global).filter_map(|(_, it)| it).filter(|it| it.role == Role::Leader);
        let is_committed = global.ghost.committed_log.get(index) == entry
            || leaders.any(|it| index <= it.commit_index && it.log.get(index) == entry);
        LogSlot {
            entry: entry.map(|it| entry_card(it).solid(is_committed)),
            erased: erased.map(|(_, old)| short_text(&old.command)),
        }
    };
    let row = |(node, server): (NodeId, Option<&Server>)| LogRow {
        node,
        slots: server.map_or(vec![], |it| (first..=last(it)).map(|index| slot(it, index)).collect()),
    };
    Logs {
        columns: LogColumns::Numbered(tr!("slot").to_owned()),
        first,
        solid_name: tr!("committed").to_owned(),
        rows: servers(global).map(row).collect(),
        progress: progress(global),
        ..Logs::default()
    }
}

/// Returns each server's commit index, and the pointers that the latest running leader has into its log.
fn progress(global: &Global<'_>) -> Vec<LogProgress> {
    let leaders = global.nodes().filter_map(|(id, node, is_up)| match node {
        Raft::Server(server) if is_up && server.role == Role::Leader => Some((id, server)),
        _ => None,
    });
    let leader = leaders.max_by_key(|(_, server)| server.current_term);
    let pointers = |node: NodeId| {
        let (_, leader) = leader.filter(|(id, _)| *id != node)?;
        Some([*leader.match_index.get(&node)?, *leader.next_index.get(&node)?])
    };
    servers(global)
        .filter_map(|(node, server)| {
            Some(LogProgress { node, committed: server?.commit_index, pointers: pointers(node) })
        })
        .collect()
}

/// Returns `true` if only the commit rule keeps the latest leader from committing its last entry (Raft §5.4.2).
fn is_stuck(global: &Global<'_>) -> bool {
    let states = || servers(global).filter_map(|(_, server)| server);
    let term = latest_term(global);
    states().filter(|it| it.role == Role::Leader && it.current_term == term).any(|leader| {
        let last = leader.log.last_index();
        let copies = leader.match_index.values().filter(|&&index| index >= last).count();
        last > global.ghost.committed_log.last_index()
            && leader.log.last_term() < term
            && copies > states().count() / 2
    })
}

/// Returns `true` if two logs differ at some index. By the Log Matching Property, the last one that both have decides.
fn conflict(a: &Log, b: &Log) -> bool {
    let index = a.last_index().min(b.last_index());
    a.term(index).zip(b.term(index)).is_some_and(|(a, b)| a != b)
}

/// Returns the highest term that any server has reached.
fn latest_term(global: &Global<'_>) -> u64 {
    servers(global).filter_map(|(_, server)| Some(server?.current_term)).max().unwrap_or(0)
}

/// Shows a client's pending request, or else the result of its last one.
fn request_cell(client: &Client) -> Option<Cell> {
    if let Some(Request { op, .. }) = &client.pending {
        return Some(Cell::row(msg!("open"), [Card::new(op).detail(op)]));
    }
    let (op, result) = client.completed.0.as_deref()?;
    let card = Card::new(result).solid(true);
    Some(Cell::row(msg!("result"), [if *result == Ret::Ok { card.detail(op) } else { card }]))
}

/// Shows the state that reads depend on if they bypass the log: the first few values, and the lease.
fn read_cells(server: &Server, knobs: &RaftParams) -> impl Iterator<Item = Cell> {
    let values = server.machine.store.values().take(3).map(|value| Card::new(value).solid(true));
    let data = (knobs.reads != ReadMode::Log).then(|| Cell::row(msg!("data"), values));
    let lease =
        server.lease_start().map(|start| Cell::time_left(msg!("lease"), "", start, start + knobs.lease));
    data.into_iter().chain(lease)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summary_run_length_encodes_terms() {
        let log = |terms: &[u64]| {
            Log::from_entries(terms.iter().map(|&term| Entry { term, command: Command::NoOp }))
        };
        assert_eq!(log_summary(&log(&[])), "empty");
        assert_eq!(log_summary(&log(&[1, 1, 1, 4])), "1×3 4");
        assert_eq!(log_summary(&log(&[1, 1, 1, 4, 4, 5, 5, 6, 6, 6])), "1×3 4×2 5×2 6×3");
        assert_eq!(log_summary(&log(&[1, 2, 3, 4, 5])), "… 2 3 4 5");
    }
}
