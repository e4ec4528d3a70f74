// Turns a learner's module into the body of a function that behaves the same on every host. No edit moves code to
// another line, so the lines in stack traces are the learner's own.

/** A set of changes to source code, each attached to a token. */
class Edits {
  #changes = new Map();

  #at(token) {
    if (!this.#changes.has(token)) this.#changes.set(token, { before: '', text: token.text, after: '' });
    return this.#changes.get(token);
  }

  replace(token, text) {
    this.#at(token).text = text;
  }

  wrap(first, before, last, after) {
    this.#at(first).before += before;
    this.#at(last).after = after + this.#at(last).after;
  }

  apply(source) {
    let [result, position] = ['', 0];
    for (const [token, { before, text, after }] of [...this.#changes].sort(([a], [b]) => a.start - b.start)) {
      result += source.slice(position, token.start) + before + text + after;
      position = token.start + token.text.length;
    }
    return result + source.slice(position);
  }
}

function rejectUnsupported(tokens) {
  const power = tokens.find((token) => token.text === '**=');
  if (power) failAt(power.line, 'power-assignment');
  // This comes first, because the trouble with `var node = require('./node')` isn't the `var`.
  const required = tokens.find(({ word, index }) => word === 'require' && tokens[index - 1]?.text === '=');
  if (required && tokens[required.index + 2]?.type === 'string') failAt(required.line, 'import');
  for (const { word, index, line, depth } of tokens.filter((token) => token.word)) {
    const next = tokens[index + 1];
    if (next?.text === ':') continue;
    if (word === 'await' || (word === 'async' && (next?.word || ['(', '*'].includes(next?.text)))) {
      failAt(line, 'async');
    }
    if (word === 'import') failAt(line, 'import');
    if (depth > 0) continue;
    if (word === 'export' && ['default', '*'].includes(next?.text)) failAt(line, 'export-default');
    if (word === 'let' || word === 'var') failAt(line, 'top-level-variable', next?.word ?? word);
  }
}

/** Returns `true` if a top-level `token` is the first of a declaration. */
function startsDeclaration(tokens, token) {
  if (token.depth > 0 || !['export', 'const', 'function', 'class'].includes(token.word)) return false;
  const previous = tokens[token.index - 1];
  if (previous?.word === 'export') return false;
  return previous === undefined || ';}'.includes(previous.text) || endsOperand(previous);
}

/** Returns `true` if the expression that starts at `index` is a function literal. */
function isFunctionLiteral(tokens, index) {
  const first = tokens[index];
  return first?.word === 'function' || tokens[(first?.partner ?? first)?.index + 1]?.text === '=>';
}

/**
 * Finds the top-level names and removes the `export` keywords.
 *
 * Returns `bindings`, each with a `name`, the `first` and `last` line of its declaration and whether it
 * `isFunction` as written, and `exported`, which maps each exported name to the name of its binding.
 */
function findDeclarations(tokens, edits) {
  const [bindings, exported] = [[], new Map()];
  const starts = tokens.filter((token) => startsDeclaration(tokens, token));
  starts.forEach((start, position) => {
    const statement = tokens.slice(start.index, starts[position + 1]?.index);
    const isExported = start.word === 'export';
    const [keyword, ...rest] = isExported ? statement.slice(1) : statement;
    const declare = (token, isFunction) => {
      // A module may declare a function only once, but the function body that it becomes would allow it.
      if (bindings.some(({ name }) => name === token.text)) failAt(token.line, 'syntax', `redeclaration of '${token.text}'`);
      bindings.push({ name: token.text, first: token.line, last: statement.at(-1).line, isFunction });
      if (isExported) exported.set(token.text, token.text);
    };
    if (isExported) edits.replace(start, ';');

    if (keyword?.text === '{') {
      const list = tokens.slice(keyword.index, keyword.partner.index + 1);
      for (const { word, index } of list) {
        if (!word || !'{,'.includes(tokens[index - 1].text)) continue;
        exported.set(tokens[index + 1].word === 'as' ? tokens[index + 2].text : word, word);
      }
      list.forEach((token) => edits.replace(token, ''));
    } else if (keyword?.word === 'const') {
      for (const token of rest) {
        const follows = ['const', ','].includes(tokens[token.index - 1].text);
        if (token.word && token.depth === 0 && follows && tokens[token.index + 1]?.text === '=') {
          declare(token, isFunctionLiteral(tokens, token.index + 2));
        }
      }
    } else {
      const name = rest.slice(0, 2).find((token) => token.word);
      if (name) declare(name, keyword.word === 'function');
    }
  });
  return { bindings, exported };
}

const CONTROL_WORDS = new Set(['if', 'for', 'while', 'switch', 'catch', 'with']);

/** Returns `true` if `brace` opens the body of a function or a method. */
function opensFunction(tokens, brace) {
  const previous = tokens[brace.index - 1];
  if (previous?.text !== ')') return previous?.text === '=>';
  const [beforeName, name] = [2, 1].map((distance) => tokens[previous.partner.index - distance]);
  return !CONTROL_WORDS.has(name?.word) && beforeName?.word !== 'extends';
}

/** Returns the last token of the operand that starts at `index`, including any `**` that follows it. */
function operandEnd(tokens, index) {
  while (['+', '-', '!', '~', '++', '--', 'new', 'typeof'].includes(tokens[index].text)) index++;
  for (let last = tokens[index].partner ?? tokens[index]; ; ) {
    const [next, afterNext] = [tokens[last.index + 1], tokens[last.index + 2]];
    if (next?.text === '**') return operandEnd(tokens, afterNext.index);
    if (next?.text === '(' || next?.text === '[') last = next.partner;
    else if (next?.text === '.' || next?.text === '?.') last = afterNext.partner ?? afterNext;
    else return ['++', '--'].includes(next?.text) && next.line === last.line ? next : last;
  }
}

/** Returns the first token of the operand that ends at `index`. */
function operandStart(tokens, index) {
  if (['++', '--'].includes(tokens[index].text)) index--;
  for (;;) {
    const first = tokens[index].partner ?? tokens[index];
    const previous = tokens[first.index - 1];
    const endsCondition = previous?.text === ')' && CONTROL_WORDS.has(tokens[previous.partner.index - 1]?.word);
    if (first.isProperty) index = first.index - 2;
    else if ('(['.includes(first.text) && endsOperand(previous) && !endsCondition) index = previous.index;
    else return ['++', '--', 'new'].includes(previous?.text) && previous.line === first.line ? previous : first;
  }
}

/** Adds a call to the condition of the loop that starts with `keyword`. A `for…of` or `for…in` loop has none. */
function countIterations(tokens, keyword, edits) {
  const head = tokens[keyword.index + 1];
  const isSeparator = (token) => token.text === ';' && token.depth === head.depth + 1;
  const before = keyword.word === 'while' ? head : tokens.slice(head.index, head.partner.index).find(isSeparator);
  if (before === undefined) return;
  const isEmpty = isSeparator(tokens[before.index + 1]);
  edits.replace(before, `${before.text}$loop(${keyword.line})${isEmpty ? '' : ','}`);
}

/**
 * Adds the calls that make behavior independent of the host. The source must be free of syntax errors.
 *
 * - Functions count their own nesting, because each host's stack overflows at a different depth.
 * - Loops count their iterations, so that an endless one is reported with its own line.
 * - `try` blocks report exhausted resources before a `catch` can swallow the error.
 * - `**` becomes a call to our `Math.pow`, because C libraries round it differently.
 */
function instrument(tokens, edits) {
  const yields = tokens.filter((token) => token.word === 'yield');
  for (const token of tokens) {
    const next = tokens[token.index + 1];
    if (token.text === '{' && opensFunction(tokens, token)) {
      // A suspended generator is not on the stack, so it must not be counted.
      if (yields.some(({ index }) => index > token.index && index < token.partner.index)) continue;
      edits.replace(token, '{$enter();try{');
      edits.replace(token.partner, '}finally{$leave()}}');
    } else if ((token.word === 'while' || token.word === 'for') && next.text === '(') {
      countIterations(tokens, token, edits);
    } else if (token.word === 'try' && next.text === '{') {
      edits.replace(next, '{try{');
      edits.replace(next.partner, '}catch($error){throw $note($error)}}');
    } else if (token.text === '**') {
      edits.replace(token, ',');
      edits.wrap(operandStart(tokens, token.index - 1), ' $pow(', operandEnd(tokens, next.index), ')');
    }
  }
}

