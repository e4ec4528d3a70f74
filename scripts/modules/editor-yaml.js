// The architecture editor's view of a system file.
import { yaml } from '@codemirror/lang-yaml';
import { editorFactory } from './editor/editor.js';

export const createEditor = editorFactory([yaml()]);
