//! Stable storage, which stands for a replicated file system such as HDFS (§4, §5.4).

use faultline_model::prelude::*;

use super::rdd::{self, Partition, Rdd, Row};
use super::{CHECKPOINT, Ctx, DRIVER, IGNORE, Msg, NOT_FOUND, SERVE};

/// The node that holds the input file and the checkpoints.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Storage {
    pub checkpoints: SortedMap<Partition, Vec<Row>>,
}

impl Storage {
    pub(super) fn boot(checkpoints: SortedMap<Partition, Vec<Row>>) -> Storage {
        Storage { checkpoints }
    }

    pub(super) fn on_message(&mut self, from: NodeId, msg: Msg, cx: &mut Ctx<'_>) {
        match msg {
            Msg::Fetch(block) => {
                let rows = match block.partition {
                    Partition { rdd: Rdd::INPUT, index } => Some(rdd::input(index, cx.params())),
                    partition => self.checkpoints.get(&partition).cloned(),
                };
                let Some(rows) = rows else { return cx.send_because(NOT_FOUND, from, Msg::NotFound(block)) };
                cx.send_because(SERVE, from, Msg::Block(block, rows));
            }
            Msg::Checkpoint(partition, rows) => {
                self.checkpoints.insert(partition, rows);
                cx.persist(self.checkpoints.clone());
                cx.send_because(CHECKPOINT, DRIVER, Msg::Checkpointed(partition));
            }
            _ => cx.because(IGNORE),
        }
    }
}
