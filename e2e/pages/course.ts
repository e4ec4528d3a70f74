// Somebody else's course page, on another site: another name and another port than the lessons have.
import { readFileSync } from 'node:fs';
import { type Server, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import ts from 'typescript';

/** A statement as a learning record store gets it. */
export interface Statement {
  authorization?: string;
  actor: object;
  verb: { id: string };
  object: { id: string };
  result: { success?: boolean; completion?: boolean; score?: { scaled: number } };
  context: { registration?: string };
}

/** Serves one page, and keeps the statements that are posted to it. */
export class Course {
  readonly statements: Statement[] = [];
  private body = '';
  private readonly server: Server = createServer((request, response) => {
    const headers = { 'Access-Control-Allow-Origin': '*', 'Access-Control-Allow-Headers': '*, Authorization' };
    if (request.method !== 'POST') {
      response.writeHead(200, { ...headers, 'Content-Type': 'text/html; charset=utf-8' });
      response.end(`<!doctype html><html lang="en"><title>A course</title><link rel="icon" href="data:,"><body>${this.body}`);
      return;
    }
    let text = '';
    request.on('data', (part) => (text += part));
    request.on('end', () => {
      this.statements.push({ ...JSON.parse(text), authorization: request.headers.authorization });
      response.writeHead(200, headers).end('[]');
    });
  });

  static async open(): Promise<Course> {
    const course = new Course();
    await new Promise<void>((listening) => course.server.listen(0, '127.0.0.1', listening));
    return course;
  }

  get address(): string {
    return `http://localhost:${(this.server.address() as AddressInfo).port}/`;
  }

  async show(page: { goto(url: string): Promise<unknown> }, body: string) {
    this.body = body;
    await page.goto(this.address);
  }

  close() {
    this.server.closeAllConnections();
    this.server.close();
  }
}

/** The examples of docs/embedding.md, in their order, with the address of this site. */
export function examples(site: string): { language: string; text: string }[] {
  const guide = readFileSync(join(import.meta.dirname, '..', '..', 'docs', 'embedding.md'), 'utf8');
  const blocks = guide.matchAll(/^```(\w+)\n(.*?)^```$/gms);
  return [...blocks].map(([, language, text]) => ({ language, text: text.replaceAll('https://faultline.example/', site) }));
}

/** What React makes of MDX that has no component in it: a script that puts the element where it stands. */
export function rendered(mdx: string): string {
  const { outputText } = ts.transpileModule(mdx, { compilerOptions: { jsx: ts.JsxEmit.React, jsxFactory: 'element' }, fileName: 'example.tsx' });
  return `<script>
    function element(name, { style, ...attributes }) {
      const made = document.createElement(name);
      for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
      for (const [name, value] of Object.entries(style)) made.style[name] = typeof value === 'number' ? value + 'px' : value;
      return made;
    }
    document.currentScript.after(${outputText.trim().replace(/;$/, '')});
  </script>`;
}
