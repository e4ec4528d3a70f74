//! Lists a timeline's branches and switches between them.

use super::{Branch, BranchView, Timeline};
use faultline_i18n::tr;

impl Timeline {
    /// Returns all branches, oldest first.
    pub fn branches(&self) -> Vec<BranchView> {
        let view = |(index, branch): (usize, &Branch)| BranchView {
            index,
            parent: branch.parent,
            base: branch.base,
            length: branch.base + self.own_events(index).len() as u32,
            current: index == self.current,
            label: self.label(branch),
            named: branch.name.is_some(),
        };
        self.branches.iter().enumerate().map(view).collect()
    }

    fn label(&self, branch: &Branch) -> String {
        if let Some(name) = &branch.name {
            return name.clone();
        }
        if branch.parent.is_none() {
            return tr!("Original run").to_owned();
        }
        let first = branch.interventions.iter().find(|intervention| intervention.after >= branch.base);
        let Some(first) = first else {
            let parent = branch.parent.map(|parent| &self.branches[parent].progress.plan);
            let plan_changed = parent.is_some_and(|plan| *plan != branch.progress.plan);
            return if plan_changed { tr!("Plan changed") } else { tr!("No interventions yet") }.to_owned();
        };
        let index = (first.after - branch.base) as usize;
        let event = branch.tail.get(index).or_else(|| self.event(first.after + 1));
        event.map_or_else(String::new, |event| self.world.narrate(event, Some(&first.action)).text)
    }

    /// Switches to another branch, keeping the cursor at the same event number if possible. Returns
    /// `false` if the branch does not exist.
    pub fn switch(&mut self, index: usize) -> bool {
        if index >= self.branches.len() {
            return false;
        }
        if index == self.current {
            return true;
        }
        let cursor = self.cursor();
        let base = (self.branches[self.current].base - self.start()) as usize;
        let log = self.log_of(index).into_owned();
        self.branches[self.current].tail = self.log.split_off(base);
        self.log = log;
        self.branches[index].tail = vec![];
        self.current = index;
        self.seek_checkpoint = None;
        // The current world may belong to the old branch, so restart from a checkpoint of the new one.
        self.world = self.branches[index].checkpoints[0].fork();
        self.seek(cursor);
        true
    }
}
