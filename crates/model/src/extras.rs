//! What only a few protocols need: hints for a search, lies that nodes can tell, nodes that come and go.

use std::fmt;

use crate::{Cast, Cx, Member, NodeId, Piece, Protocol, Renaming, StableHasher};

/// Some of a cast, by the knobs.
type Chosen<Params> = fn(&Cast, &Params) -> Vec<NodeId>;

/// Hints that let a search look at fewer states. All of them are optional: without them the answer is the
/// same, but takes longer.
pub struct SearchHints<P: Protocol> {
    /// The nodes that are interchangeable: whatever can happen can also happen after any two of them have
    /// swapped places in everything (their states and disks, messages to, from and about them, what has been
    /// noted of them), and every property judges both cases alike. No node may prefer one of them by its name
    /// or its place in the cast. A search treats states that differ in nothing else as the same.
    pub interchangeable: Option<Chosen<P::Params>>,
    /// Hashes a value as if the nodes named in it had other names; needed where nodes are interchangeable.
    /// It is [`Piece::renamed`] where all of the protocol's types say with [`crate::renamed!`] where they name
    /// nodes.
    pub hash_renamed: fn(Piece<'_, P>, &Renaming, &mut StableHasher),
    /// Whether a message in flight can no longer make a difference, whatever happens: delivering it, now or
    /// at any later time, changes nothing at its receiver and causes only messages that are obsolete
    /// themselves. A search takes such messages away, so that it need not try when they arrive. The last
    /// argument gives the nodes' states. A property that judges whether the system is at rest must not depend
    /// on such messages.
    pub is_obsolete: Obsolete<P>,
    /// Whether notes that [`Protocol::witness`] takes at different nodes have the same result in any order,
    /// whether or not something else was noted in between: a search may then leave out one of the orders.
    pub witness_commutes: bool,
    /// Whether a property depends on which client operations had ended before others began. A search then
    /// distinguishes states in which that differs.
    pub needs_real_time_order: fn(&P::Params) -> bool,
}

type Obsolete<P> = for<'a> fn(&<P as Protocol>::Msg, NodeId, NodeId, &dyn Fn(NodeId) -> &'a P) -> bool;

impl<P: Protocol> SearchHints<P> {
    /// No hints: a search looks at every state.
    pub const NONE: SearchHints<P> = SearchHints {
        interchangeable: None,
        hash_renamed: |piece, _, state| piece.plain(state),
        is_obsolete: |_, _, _, _| false,
        witness_commutes: false,
        needs_real_time_order: |_| false,
    };
}

impl<P: Protocol> fmt::Debug for SearchHints<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SearchHints").finish_non_exhaustive()
    }
}

/// A way in which nodes of a role can lie: what leaves them is not what the protocol says.
///
/// Their state stays what the protocol makes of it; only their messages are rewritten. So one sees what the
/// others do when they believe it.
pub struct Lie<P: Protocol> {
    /// Stable short name, `kebab-case`: "forget-promises".
    pub id: &'static str,
    /// What the node does, in the third person, without its subject: "answers as if …".
    pub sentence: &'static str,
    /// The role whose nodes can tell it.
    pub role: &'static str,
    /// What is said instead of a message to a node; `None` where this is not one to lie about. Pure: the same
    /// message always gives the same lie.
    pub tell: fn(&P::Msg, NodeId, &Cast) -> Option<P::Msg>,
}

impl<P: Protocol> fmt::Debug for Lie<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Lie").field("id", &self.id).finish_non_exhaustive()
    }
}

/// The rule by which nodes join and leave the running system. The protocol must get along with a cast that
/// changes: [`Cast::of_kind`] lists only those present, [`Cast::rank`] never changes.
pub struct Membership<P: Protocol> {
    /// The member that would be added next.
    pub newcomer: fn(&Cast) -> Member,
    /// The node has just been added. It has booted with an empty disk; this follows within the same event.
    pub on_join: fn(&mut P, &mut Cx<'_, P>),
}

impl<P: Protocol> fmt::Debug for Membership<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Membership").finish_non_exhaustive()
    }
}
