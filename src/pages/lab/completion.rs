//! Completion for the node API. `docs/lab-api.md` has the full descriptions.

use crate::ui::widgets::editor::{Completion, Completions, Cursor};
use crate::ui::*;

/// The members of `node`: a snippet whose first word is the name, and a description.
const NODE_MEMBERS: [(&str, &str); 15] = [
    (
        "send(${dest}, { type: '${type}' })",
        msg!("Sends a message to a neighbor. It runs the handler named after its type."),
    ),
    ("reply(${msg}, { type: '${type}' })", msg!("Answers a request from a client or a message from a node.")),
    ("state", msg!("This node’s memory, as plain data. A crash erases it.")),
    ("id", msg!("This node’s name, such as n0.")),
    ("nodeIds", msg!("The names of all nodes, including this one.")),
    ("peers", msg!("The names of all other nodes.")),
    ("neighbors", msg!("The names of the nodes that this one can send to.")),
    ("role", msg!("This node’s role in the workload.")),
    (
        "setTimer('${name}', ${ms})",
        msg!("Runs the handler with this name after a delay in milliseconds, of at most a day."),
    ),
    ("clearTimer('${name}')", msg!("Cancels the timers with this name.")),
    ("persist(${value})", msg!("Writes a value to disk. Later messages wait for the write.")),
    ("disk", msg!("The last value persisted, which survives a crash.")),
    ("emit({ type: '${type}' })", msg!("Performs an effect that the outside world can see.")),
    ("now()", msg!("This node’s clock, in milliseconds.")),
    ("random()", msg!("A random number from 0 to 1, the same in every replay.")),
];

/// The fields that every message may have.
const MESSAGE_FIELDS: [(&str, &str); 4] = [
    ("src", msg!("The name of the sender.")),
    ("type", msg!("The message’s type, which names its handler.")),
    ("msg_id", msg!("The ID of a client’s request.")),
    ("in_reply_to", msg!("The ID of the message that this one answers.")),
];

/// Suggests members after `node.`, `msg.` or `console.`.
pub fn complete(cursor: Cursor) -> Option<Completions> {
    let is_word = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '$';
    let (object, typed) = cursor.before.rsplit_once('.').filter(|(_, typed)| typed.chars().all(is_word))?;
    let members: &[_] = match object.rsplit(|c| !is_word(c)).next()? {
        "node" => &NODE_MEMBERS,
        "msg" => &MESSAGE_FIELDS,
        "console" => &[("log(${value})", msg!("Prints a line below the stage and in the event list."))],
        _ => return None,
    };
    let option = |(snippet, info): &(&str, &str)| {
        let (name, arguments) = snippet.split_at(snippet.find('(').unwrap_or(snippet.len()));
        let placeholders = arguments.split("${").enumerate();
        let detail = placeholders.map(|(index, part)| part.replacen('}', "", index.min(1))).collect();
        Completion {
            label: name.to_owned(),
            detail,
            info: translate(info).to_owned(),
            snippet: Some((*snippet).to_owned()),
        }
    };
    Some(Completions { typed: typed.to_owned(), options: members.iter().map(option).collect() })
}
