// Recognizes code that isn't JavaScript, so that its error can say so. This is consulted only for code that doesn't
// load, so a wrong guess can't reject a valid program.

/** For each language, the start of a line that is typical of it and impossible in JavaScript. */
const LANGUAGES = {
  Python: /^\s*((async )?def \w+\(|from [\w.]+ import |class \w+(\(.*\))?:\s*$|elif .*:\s*$|@\w+\.\w+|#!.*python)/,
  Go: /^\s*(package \w+\s*$|func [\w(]|[\w, ]+ := )/,
  Rust: /^\s*((pub )?(async )?fn \w+[(<]|use \w+::|let mut \w|impl[ <]|#\[derive)/,
  Java: /^\s*(import java|package [\w.]+;|(public|private) (static |final )*(class |void ))/,
  'C++': /^\s*(#include\b|using namespace )/,
  Ruby: /^\s*(require(_relative)? ['"]|def \w+[!?]?\s*$|.* do \|\w+\|\s*$|#!.*ruby)/,
  Clojure: /^\s*\((ns|defn-?) /,
};

/** Type declarations and annotations, type arguments, casts and non-null assertions. */
const TYPESCRIPT = [
  /^\s*(export )?(interface|type|enum|declare) \w/,
  /\b(const|let|var) (\w+|\{.*\}|\[.*\])\s*:/,
  /\(\s*(\w+, *)*(\w+\??|\{[^()]*\})\s*:\s*[\w{[]/,
  /\)\s*:\s*[\w<>[\]| ]+(\{|=>)/,
  /\w<[\w<>[\]|, ]+>\(/,
  /[\w)\]}] (as|satisfies) \w/,
  /[\w)\]]!([.[),;]|\s*$)/,
];

/** Replaces the failure to load `source` with a more helpful one, if it's written in another language. */
function recognizeLanguage(source) {
  const lines = source.replace(/\/\*[^]*?\*\//g, (comment) => comment.replace(/.+/g, '')).split('\n');
  const code = lines.map((line) => line.slice(0, 200).replace(/\/\/.*/, ''));
  for (const [index, line] of code.entries()) {
    const language = Object.keys(LANGUAGES).find((name) => LANGUAGES[name].test(line));
    if (language) return (failure = { code: 'other-language', line: index + 1, args: [language] });
  }
  const culprit = code[failure.line - 1]?.replace(/'[^']*'|"[^"]*"|`[^`]*`/g, '""') ?? '';
  if (failure.code === 'syntax' && TYPESCRIPT.some((pattern) => pattern.test(culprit))) {
    failure = { code: 'typescript', line: failure.line, args: [] };
  }
}
