//! The observables, which show how the write quorum and the read quorum overlap.

use super::*;

type Global<'a> = GlobalState<'a, QuorumRegister>;

/// Returns the first client that may write, or the first that may not.
fn find_client<'a>(global: &Global<'a>, is_writer: bool) -> Option<(NodeId, &'a Client)> {
    global.nodes().find_map(|(id, node, _)| match node {
        QuorumRegister::Client(client) if client.is_writer == is_writer => Some((id, client)),
        _ => None,
    })
}

/// Returns the servers whose responses counted toward that client's latest operation.
fn quorum<'a>(global: &Global<'a>, is_writer: bool) -> &'a [NodeId] {
    find_client(global, is_writer).map_or(&[], |(_, client)| &client.quorum.0)
}

/// Returns R and W.
fn sizes(global: &Global<'_>) -> (usize, usize) {
    QuorumRegister::quorum_sizes(global.cast.of_role("replica").count(), global.params)
}

pub(super) fn observables(global: &Global<'_>) -> Vec<Observable> {
    let (r, w) = sizes(global);
    let (written, read) = (quorum(global, true), quorum(global, false));
    let overlap: Vec<&str> =
        written.iter().filter(|id| read.contains(id)).map(|&id| global.name(id)).collect();
    let result = |is_writer| match find_client(global, is_writer) {
        Some((_, client)) if !client.pending.is_empty() => "pending".to_owned(),
        Some((_, Client { last_op: Some(completed), .. })) => completed.ret.to_string(),
        _ => "idle".to_owned(),
    };
    vec![
        Observable::new("quorum.r", r),
        Observable::new("quorum.w", w),
        Observable::new("quorum.sum", r + w),
        Observable::new("quorum.overlap", overlap.join(", ")),
        Observable::new("write.replies", written.len()),
        Observable::new("read.replies", read.len()),
        Observable::new("write.result", result(true)),
        Observable::new("read.result", result(false)),
    ]
}
