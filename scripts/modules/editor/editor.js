// The CodeMirror setup behind src/ui/widgets/editor.rs. Lines are numbered from 1.
import { acceptCompletion, autocompletion, snippet } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, indentLess, indentMore, isolateHistory, undo } from '@codemirror/commands';
import { nextDiagnostic, setDiagnostics } from '@codemirror/lint';
import { search, searchKeymap } from '@codemirror/search';
import { EditorState, Prec } from '@codemirror/state';
import { EditorView, highlightActiveLineGutter, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { highlightedLines, lineAt, showHighlights } from './highlights.js';
import { theme } from './theme.js';

const LEAVE_HINT = 'Press Esc, then Tab, to leave the editor';
const DAY_MS = 86_400_000;

/** Returns a function that creates editors with the extensions in `language`. */
export const editorFactory = (language) => (parent, { text, label, phrases }, onChange, onSubmit, complete) => {
  const completionData = [{ autocomplete: completionSource(complete) }];
  const extensions = [
    Prec.highest(keymap.of([{ key: 'Mod-Enter', run: () => onSubmit() }])),
    language,
    theme,
    history(),
    lineNumbers(),
    highlightActiveLineGutter(),
    highlightSpecialChars(),
    highlightedLines,
    search({ top: true }),
    autocompletion({ icons: false }),
    tabKey,
    keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap, { key: 'F8', run: nextDiagnostic }]),
    EditorView.lineWrapping,
    EditorState.phrases.of(phrases),
    EditorState.languageData.of(() => completionData),
    EditorView.editorAttributes.of({ 'data-hint': phrases[LEAVE_HINT] }),
    EditorView.contentAttributes.of({ 'aria-label': label, 'aria-description': phrases[LEAVE_HINT], tabindex: '0' }),
    EditorView.updateListener.of((update) => update.docChanged && onChange(update.state.doc.toString())),
  ];
  const createState = (doc) => EditorState.create({ doc, extensions });
  const view = new EditorView({ parent, state: createState(text) });
  // The page's shortcuts must not see what is typed here. An unused Esc may still close a dialog.
  view.dom.addEventListener('keydown', (event) => {
    if (event.defaultPrevented || !['Escape', 'Tab'].includes(event.key)) event.stopPropagation();
  });
  return commands(view, createState);
};

/** Returns the methods that the app calls. */
function commands(view, createState) {
  return {
    replace(text) {
      if (text === view.state.doc.toString()) return;
      view.dispatch({
        changes: { from: 0, to: view.state.doc.length, insert: text },
        selection: { anchor: 0 },
        annotations: isolateHistory.of('full'),
        scrollIntoView: true,
      });
    },
    reset: (text) => view.setState(createState(text)),
    undo: () => undo(view),
    goToLine(number) {
      const { from } = trimmedRange(lineAt(view.state, number));
      view.focus();
      view.dispatch({ selection: { anchor: from }, effects: EditorView.scrollIntoView(from, { y: 'center' }) });
    },
    setDiagnostics(diagnostics) {
      const ranges = diagnostics.map(({ line, ...rest }) => ({ ...trimmedRange(lineAt(view.state, line)), ...rest }));
      view.dispatch(setDiagnostics(view.state, ranges));
    },
    setHighlights: (highlights) => showHighlights(view, highlights),
    destroy: () => view.destroy(),
  };
}

/** Returns the range of a line without its indentation. */
const trimmedRange = ({ to, text }) => ({ from: to - text.trimStart().length, to });

/** Adapts the app's `complete` callback to CodeMirror. */
const completionSource = (complete) => ({ state, pos, explicit }) => {
  const line = state.doc.lineAt(pos);
  const result = complete({ line: line.number, before: line.text.slice(0, pos - line.from), explicit });
  if (!result) return null;
  // A word that is already complete needs no list, which would swallow the Enter that ends the line.
  if (!explicit && result.options.some((option) => option.label === result.typed && !option.snippet)) return null;
  return {
    from: pos - result.typed.length,
    options: result.options.map((option) => ({
      label: option.label,
      detail: option.detail || undefined,
      info: option.info || undefined,
      apply: option.snippet ? snippet(option.snippet) : undefined,
    })),
  };
};

/**
 * Tab accepts a completion or indents, but never traps the keyboard: it moves the focus after Esc, and also
 * when the user has only tabbed into the editor and not yet pressed another key.
 */
const tabKey = [
  keymap.of([{ key: 'Tab', run: (view) => acceptCompletion(view) || indentMore(view), shift: indentLess }]),
  EditorView.domEventObservers({
    // With a duration, the mode ends at the next key press other than Tab.
    focus: (_, view) => view.setTabFocusMode(view.dom.matches(':active') ? false : DAY_MS),
    mouseup: (_, view) => view.setTabFocusMode(false),
    // The hint appears after each Tab that leaves the focus in the editor.
    keyup: ({ key }, view) => view.dom.toggleAttribute('data-show-hint', key === 'Tab'),
  }),
];
