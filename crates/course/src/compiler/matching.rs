//! Compiles `match` blocks.

use std::collections::BTreeSet;

use faultline_sim::Script;
use faultline_sim::script::{Command, Statement, Step};

use super::error::{CompileResult, Diagnostic};
use super::form::{MatchForm, PairForm, SpannedText};
use super::lower::BlockContext;
use crate::lesson::{MAX_PAIRS, MIN_PAIRS, Matching, Pair};

impl BlockContext<'_> {
    pub fn matching(&self, form: MatchForm) -> CompileResult<Matching> {
        let count = form.pairs.len();
        if !(MIN_PAIRS..=MAX_PAIRS).contains(&count) {
            let message = format!("expected {MIN_PAIRS} to {MAX_PAIRS} pairs, found {count}");
            return Diagnostic::err(self.span_of_key("pairs"), message);
        }
        let mut seen = BTreeSet::new();
        for text in form.pairs.iter().flat_map(|pair| [&pair.cause, &pair.effect]) {
            if !seen.insert(text.0.value.trim()) {
                let message = "this text appears twice; causes and effects must be distinct";
                return Diagnostic::err(self.span_of(text), message);
            }
        }
        let pair = |pair: PairForm| {
            Ok(Pair {
                cause: self.inlines(&pair.cause),
                effect: self.inlines(&pair.effect),
                feedback: self.inlines(&pair.feedback),
                run: self.trial(pair.run),
                expectations: self.expectations(pair.shows)?,
            })
        };
        let pairs = form.pairs.into_iter().map(pair).collect::<CompileResult<_>>()?;
        Ok(Matching { question: self.inlines(&form.question), pairs })
    }

    /// Parses a script that can only contain untimed `expect` lines.
    fn expectations(&self, source: SpannedText) -> CompileResult<String> {
        let span = self.span_of(&source);
        let text = self.script(source);
        let Ok(script) = Script::parse(&text) else { return Ok(text) };
        let is_expect = |statement: &Statement| match statement {
            Statement::Step(Step { after: None, at: None, command }) => matches!(command, Command::Expect(_)),
            _ => false,
        };
        let mut statements = script.lines.iter().filter_map(|line| line.statement.as_ref()).peekable();
        if statements.peek().is_none() || !statements.all(is_expect) {
            let message = "`shows` can only contain `expect` lines, such as `expect S1.role = leader`";
            return Diagnostic::err(span, message);
        }
        Ok(text)
    }
}
