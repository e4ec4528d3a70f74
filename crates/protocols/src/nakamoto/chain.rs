//! Payments, hash-linked blocks and chains (§2 to §4).

use std::fmt;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use faultline_model::StableHasher;
use faultline_model::prelude::*;
use serde::Serializer;

use super::ATTACKER;

/// A transaction that spends one coin. A valid chain spends each coin at most once.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Payment {
    pub coin: u32,
    pub payee: Symbol,
}

impl Payment {
    pub(super) fn to_shop(coin: u32) -> Payment {
        Payment { coin, payee: "Shop".into() }
    }

    pub(super) fn is_to_shop(&self) -> bool {
        self.payee == "Shop"
    }
}

/// The hash of a block, displayed as its first five hexadecimal digits.
///
/// It comes from the 64-bit [`StableHasher`], which is well mixed but not cryptographic. Bitcoin uses SHA-256.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct BlockHash(u64);

impl BlockHash {
    /// Returns `true` if the hash starts with `difficulty` hexadecimal zeros.
    pub fn meets(self, difficulty: u64) -> bool {
        u64::from(self.0.leading_zeros()) >= 4 * difficulty
    }
}

impl fmt::Display for BlockHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:05x}", self.0 >> 44)
    }
}

impl Serialize for BlockHash {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.to_string())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Block {
    /// The number of blocks before this one.
    pub height: u32,
    pub previous: BlockHash,
    /// The node that earns the block's reward, or `None` for the genesis block.
    pub miner: Option<NodeId>,
    pub payments: Vec<Payment>,
    /// The number that miners vary to change the hash. It counts up from 1, so it's also the number of tries.
    pub nonce: u32,
}

impl Block {
    pub fn hash(&self) -> BlockHash {
        finish_hash(self.hash_contents(), self.nonce)
    }

    /// Increments the nonce until the block's hash meets `difficulty` (§4).
    #[must_use]
    pub fn with_work(mut self, difficulty: u64) -> Block {
        let contents = self.hash_contents();
        self.nonce = 1;
        while !finish_hash(contents, self.nonce).meets(difficulty) {
            self.nonce += 1;
        }
        self
    }

    /// Hashes everything but the nonce, so that the search for a proof of work doesn't have to repeat it.
    fn hash_contents(&self) -> StableHasher {
        let mut hasher = StableHasher::new();
        (self.height, self.previous, self.miner, &self.payments).hash(&mut hasher);
        hasher
    }
}

fn finish_hash(mut contents: StableHasher, nonce: u32) -> BlockHash {
    contents.write_word(nonce.into());
    BlockHash(contents.finish())
}

/// The latest payment of each spent coin, and the height of its block.
pub type Ledger = SortedMap<u32, (Payment, u32)>;

/// A block and all its ancestors, as a persistent linked list.
///
/// Cloning, comparing and hashing take constant time, because the tip's hash identifies the whole chain.
#[derive(Clone)]
pub struct Chain(Rc<Link>);

/// The tip of a chain, with cached facts about all the blocks up to it.
struct Link {
    block: Block,
    hash: BlockHash,
    parent: Option<Chain>,
    ledger: Rc<Ledger>,
    spends_twice: bool,
    /// The hash with the least work.
    weakest: BlockHash,
    attacker_blocks: u32,
}

/// Unlinks ancestors in a loop, because dropping a long chain recursively would overflow the stack.
impl Drop for Link {
    fn drop(&mut self) {
        let mut next = self.parent.take();
        while let Some(mut link) = next.and_then(|chain| Rc::into_inner(chain.0)) {
            next = link.parent.take();
        }
    }
}

impl Chain {
    /// Returns the chain that every node starts with. Its only block is built in, so it needs no proof of work.
    pub fn genesis() -> Chain {
        let zero = BlockHash(0);
        let block = Block { height: 0, previous: zero, miner: None, payments: vec![], nonce: 0 };
        let (parent, ledger, spends_twice) = (None, Rc::default(), false);
        Chain(Rc::new(Link {
            block,
            hash: zero,
            parent,
            ledger,
            spends_twice,
            weakest: zero,
            attacker_blocks: 0,
        }))
    }

    pub fn tip(&self) -> &Block {
        &self.0.block
    }

    pub fn tip_hash(&self) -> BlockHash {
        self.0.hash
    }

    pub fn height(&self) -> u32 {
        self.0.block.height
    }

    pub fn ledger(&self) -> &Rc<Ledger> {
        &self.0.ledger
    }

    pub fn spends_twice(&self) -> bool {
        self.0.spends_twice
    }

    /// Returns the number of blocks whose reward goes to the attacker.
    pub fn attacker_blocks(&self) -> u32 {
        self.0.attacker_blocks
    }

    /// Returns `true` if every block meets `difficulty`.
    pub fn has_work(&self, difficulty: u64) -> bool {
        self.0.weakest.meets(difficulty)
    }

    /// Returns the number of blocks from the one that contains `payment` to the tip, or 0 if there is none.
    pub fn confirmations(&self, payment: &Payment) -> u32 {
        let entry = self.0.ledger.get(&payment.coin).filter(|(recorded, _)| recorded == payment);
        entry.map_or(0, |(_, height)| self.height() + 1 - height)
    }

    /// Returns a block that follows this chain, but has no proof of work yet.
    pub fn next_block(&self, miner: NodeId, payments: Vec<Payment>) -> Block {
        Block { height: self.height() + 1, previous: self.tip_hash(), miner: Some(miner), payments, nonce: 0 }
    }

    pub fn is_parent_of(&self, block: &Block) -> bool {
        block.previous == self.tip_hash() && block.height == self.height() + 1
    }

    /// Appends a block, which must link to the tip. The result may lack work or spend a coin twice.
    #[must_use]
    pub fn with_block(&self, block: Block) -> Chain {
        assert!(self.is_parent_of(&block));
        let (mut ledger, mut spends_twice) = (Rc::clone(&self.0.ledger), self.0.spends_twice);
        for payment in &block.payments {
            let entry = (payment.clone(), block.height);
            spends_twice |= Rc::make_mut(&mut ledger).insert(payment.coin, entry).is_some();
        }
        let hash = block.hash();
        let weakest = BlockHash(hash.0.max(self.0.weakest.0));
        let attacker_blocks = self.0.attacker_blocks + u32::from(block.miner == Some(ATTACKER));
        let parent = Some(self.clone());
        Chain(Rc::new(Link { block, hash, parent, ledger, spends_twice, weakest, attacker_blocks }))
    }

    /// Returns this chain and each of its prefixes, from the longest to the genesis block.
    pub fn prefixes(&self) -> impl Iterator<Item = &Chain> {
        std::iter::successors(Some(self), |chain| chain.0.parent.as_ref())
    }

    /// Returns the prefix that ends at `height`, or the whole chain if it's shorter.
    pub fn prefix(&self, height: u32) -> &Chain {
        let mut chain = self;
        while let Some(parent) = chain.0.parent.as_ref().filter(|_| chain.0.block.height > height) {
            chain = parent;
        }
        chain
    }

    pub fn starts_with(&self, prefix: &Chain) -> bool {
        self.prefix(prefix.height()) == prefix
    }

    /// Returns the height of the last block that two chains share.
    pub fn fork_height(&self, other: &Chain) -> u32 {
        let mut pairs = self.prefix(other.height()).prefixes().zip(other.prefix(self.height()).prefixes());
        pairs.find(|(ours, theirs)| ours == theirs).map_or(0, |(common, _)| common.height())
    }

    /// Returns the blocks above `height`, oldest first.
    pub fn blocks_after(&self, height: u32) -> Vec<Block> {
        let newer = self.prefixes().take_while(|chain| chain.height() > height);
        let mut blocks: Vec<Block> = newer.map(|chain| chain.tip().clone()).collect();
        blocks.reverse();
        blocks
    }

    /// Returns the heights and hashes of exponentially spaced blocks, newest first. A peer can use them to find
    /// roughly where its own chain diverges.
    pub fn locator(&self) -> Vec<(u32, BlockHash)> {
        let spaced = self.prefixes().filter(|chain| (self.height() - chain.height() + 1).is_power_of_two());
        spaced.map(|chain| (chain.height(), chain.tip_hash())).collect()
    }
}

impl PartialEq for Chain {
    fn eq(&self, other: &Chain) -> bool {
        self.0.hash.0 == other.0.hash.0
    }
}

impl Eq for Chain {}

impl Hash for Chain {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.tip_hash().hash(state);
    }
}

impl fmt::Debug for Chain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.tip().fmt(f)
    }
}

/// Serializes only the tip, to keep the inspector small.
impl Serialize for Chain {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.tip().serialize(serializer)
    }
}
