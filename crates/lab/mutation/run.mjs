// Measures the judge by mutation testing. See "How good is the judge?" in docs/lab.md.
//
//   node crates/lab/mutation/run.mjs FAULTLINE RESULTS.tsv [PATTERN]
//
// Judges a fixed sample of mutants, or those whose names match PATTERN, with the command FAULTLINE. Each verdict is
// appended to RESULTS.tsv, and mutants that are already there are skipped, so a run can be resumed.

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { javascriptLanguage } from '@codemirror/lang-javascript';

const SOLUTIONS = {
  '10-leader-election': ['solution', 'solution-roles', 'solution-pre-vote'],
  '11-paxos': ['solution', 'solution-rejections', 'solution-pseudocode'],
  '12-replicated-log': ['solution', 'solution-backtracking', 'solution-pipelined'],
};
const MUTANTS_PER_SOLUTION = 34;
const COMPARISONS = {
  '<': ['<=', '>'],
  '<=': ['<', '==='],
  '>': ['>=', '<'],
  '>=': ['>', '==='],
  '===': ['!==', '<=', '>='],
  '!==': ['===', '<', '>'],
};

/** Returns the kind of mutation that applies to a syntax node, followed by the texts that can replace the node. */
function mutationsOf(node, text) {
  const isStatement = node.name === 'ExpressionStatement' || (node.name === 'IfStatement' && !node.getChild('else'));
  if (isStatement) return [/^(save\(|node\.persist\()/.test(text) ? 'skip-write' : 'delete', ';'];
  if (node.name === 'CompareOp') return ['comparison', ...(COMPARISONS[text] ?? [])];
  const isCount = node.name === 'Number' ? Number(text) <= 1 : node.name === 'MemberExpression' && /\.(length|size)$/.test(text);
  const isAssigned = node.nextSibling?.name === 'Equals';
  return isCount && !isAssigned ? ['off-by-one', `(${text} + 1)`, `(${text} - 1)`] : [];
}

/** Returns a sample of a solution's mutants, which always includes every skipped write. */
function mutantsOf(folder, solution) {
  const source = readFileSync(new URL(`../../../content/exercises/${folder}/${solution}.js`, import.meta.url), 'utf8');
  const mutants = [];
  javascriptLanguage.parser.parse(source).iterate({
    enter({ node, from, to }) {
      const text = source.slice(from, to);
      const [kind, ...replacements] = mutationsOf(node, text);
      const lines = source.slice(0, from).split('\n');
      replacements.forEach((replacement, index) => {
        const name = `${folder}/${solution}:${lines.length}:${lines.at(-1).length + 1}:${kind}${index || ''}`;
        const rank = kind === 'skip-write' ? '' : createHash('sha256').update(name).digest('hex');
        const change = `${text.replace(/\s+/g, ' ')} → ${replacement}`;
        mutants.push({ name, rank, change, code: source.slice(0, from) + replacement + source.slice(to) });
      });
    },
  });
  return mutants.sort((a, b) => (a.rank > b.rank) - (a.rank < b.rank)).slice(0, MUTANTS_PER_SOLUTION);
}

function readTable(path) {
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  return new Map(lines.map((line) => line.split('\t').slice(0, 2)));
}

const [faultline, results, pattern = ''] = process.argv.slice(2);
const verdicts = readTable(results);
const harmless = readTable(new URL('harmless.tsv', import.meta.url));
for (const [folder, solutions] of Object.entries(SOLUTIONS)) {
  const mutants = solutions.flatMap((solution) => mutantsOf(folder, solution)).filter(({ name }) => name.match(pattern));
  for (const { name, change, code } of mutants.filter(({ name }) => !verdicts.has(name))) {
    writeFileSync(`${results}.js`, code);
    const { stdout } = spawnSync(faultline, ['lab', 'check', folder.slice(3), `${results}.js`, '--json']);
    const { verdict, stages, failure } = JSON.parse(stdout);
    const stage = stages.find(({ status }) => status === 'failed');
    verdicts.set(name, verdict);
    appendFileSync(results, [name, verdict, change, stage?.name, stage?.runs, failure?.headline].join('\t') + '\n');
  }
  const survivors = mutants.filter(({ name }) => verdicts.get(name) === 'passed');
  const missed = survivors.filter(({ name }) => !harmless.has(name));
  const caught = mutants.length - survivors.length;
  console.log(`${folder}: caught ${caught} of ${caught + missed.length}; ${survivors.length - missed.length} more are harmless`);
  for (const { name, change } of missed) console.log(`  missed ${name}: ${change}`);
  for (const { name } of mutants) if (harmless.has(name) && verdicts.get(name) !== 'passed') console.log(`  rejected the harmless ${name}`);
}
