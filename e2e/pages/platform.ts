// Test servers for handouts: a static web host, and two learning management systems (LMSs) that run SCORM
// packages.
import { readFileSync } from 'node:fs';
import { type IncomingMessage, type Server, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createRequire } from 'node:module';
import { type Frame, type Page, expect } from '@playwright/test';
import { strFromU8, unzipSync } from 'fflate';

export type ScormVersion = '1.2' | '2004';

/** Serves the files of a ZIP archive. Like many LMSs, it serves every file as HTML. */
export class StaticHost {
  readonly files: Record<string, string>;
  private readonly server: Server;

  constructor(archive: Buffer) {
    this.files = Object.fromEntries(Object.entries(unzipSync(archive)).map(([name, data]) => [name, strFromU8(data)]));
    this.server = createServer(async (request, response) => {
      const path = new URL(request.url!, 'http://host').pathname.slice(1);
      const body = await this.respond(path, request);
      response.writeHead(body === undefined ? 404 : 200, { 'Content-Type': 'text/html; charset=utf-8' }).end(body);
    });
  }

  /** Returns the response body, or `undefined` for a 404. */
  protected async respond(path: string, _request: IncomingMessage): Promise<string | undefined> {
    return this.files[path || 'index.html'] ?? (path === 'favicon.ico' ? '' : undefined);
  }

  /** Starts the server if necessary and returns its URL. */
  async start(): Promise<string> {
    if (!this.server.listening) await new Promise<void>((resolve) => this.server.listen(0, '127.0.0.1', resolve));
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}/`;
  }

  close() {
    this.server.closeAllConnections();
    this.server.close();
  }
}

/** An LMS with one course, whose page defines the SCORM API and shows the package in a frame. */
abstract class Lms extends StaticHost {
  constructor(
    archive: Buffer,
    protected readonly version: ScormVersion,
  ) {
    super(archive);
  }

  /** Returns a JavaScript expression that creates the SCORM API object. */
  protected abstract apiExpression(): string;

  protected override async respond(path: string, request: IncomingMessage): Promise<string | undefined> {
    if (path !== 'course/') return super.respond(path, request);
    const [, launchPage] = /<resource [^>]*href="([^"]+)"/.exec(this.files['imsmanifest.xml'])!;
    return `<!doctype html><html lang="en"><title>A course</title>
      <script>window.${this.version === '1.2' ? 'API' : 'API_1484_11'} = ${this.apiExpression()};</script>
      <iframe src="../${launchPage}" title="Activity" width="1200" height="800"></iframe>`;
  }

  /** Opens the course. Returns the frame of the package's launch page and the lesson frame inside it. */
  async launch(page: Page): Promise<{ launcher: Frame; lesson: Frame }> {
    await page.goto(`${await this.start()}course/`);
    await expect.poll(() => page.frames()[2]?.url()).toContain('lessons.html');
    const [, launcher, lesson] = page.frames();
    return { launcher, lesson };
  }
}

/** The parts of a learner's record that the tests inspect. */
type LearnerRecord = {
  suspend_data: string;
  /** SCORM 1.2 */
  core?: { lesson_status: string; score: { raw: string } };
  /** SCORM 2004 */
  completion_status?: string;
  success_status?: string;
  score?: { raw: string };
};

/** An LMS built on scorm-again, a real SCORM runtime that validates the data model. */
export class ScormAgainLms extends Lms {
  record: LearnerRecord | undefined;

  protected apiExpression(): string {
    const edition = this.version.replace('.', '');
    const library = readFileSync(createRequire(import.meta.url).resolve(`scorm-again/scorm${edition}/min`), 'utf8');
    return `(() => {
      ${library}
      ;const api = new Scorm${edition}API({ lmsCommitUrl: new URL('commit', location).href, logLevel: 4 });
      api.loadFromJSON(${JSON.stringify(this.record ?? {})});
      return api;
    }).call(window)`;
  }

  protected override async respond(path: string, request: IncomingMessage): Promise<string | undefined> {
    if (path !== 'course/commit') return super.respond(path, request);
    let body = '';
    for await (const chunk of request) body += chunk;
    this.record = JSON.parse(body).cmi;
    return JSON.stringify({ result: 'true', errorCode: 0 });
  }

  get status(): string | undefined {
    return this.record?.core?.lesson_status ?? this.record?.success_status;
  }

  get score(): number {
    return Number((this.record?.core?.score ?? this.record?.score)?.raw);
  }
}

/** The state of a {@link StrictLms}, which its course page exposes as `window.lms`. */
export interface StrictLmsState {
  /** The data model as of the last successful commit. */
  committed: Record<string, string>;
  finished: boolean;
  /** The calls that were rejected because the session had finished. */
  lateCalls: string[];
  /** While `true`, commits fail as if the server were unreachable. */
  offline: boolean;
}

/**
 * An LMS that saves only what is explicitly committed, and rejects every call after the session has finished.
 */
export class StrictLms extends Lms {
  /** The data model at launch. */
  initialData: Record<string, string> = {};

  protected apiExpression(): string {
    return `(${createStrictApi})(${this.version === '1.2'}, ${JSON.stringify(this.initialData)})`;
  }

  state(page: Page): Promise<StrictLmsState> {
    return page.evaluate<StrictLmsState>('window.lms');
  }
}

/** Runs in the course page. */
function createStrictApi(is12: boolean, data: Record<string, string>) {
  const state: StrictLmsState = { committed: { ...data }, finished: false, lateCalls: [], offline: false };
  Object.assign(window, { lms: state });
  const methods: Record<string, (element: string, value: string) => unknown> = {
    Initialize: () => true,
    GetValue: (element) => data[element] ?? '',
    SetValue: (element, value) => Boolean(Object.assign(data, { [element]: value })),
    Commit: () => !state.offline && Boolean(Object.assign(state.committed, data)),
    [is12 ? 'Finish' : 'Terminate']: () => (state.finished = true),
  };
  const guard = (name: string) => (element: string, value: string) => {
    if (!state.finished) return String(methods[name](element, value));
    state.lateCalls.push(name);
    return 'false';
  };
  return Object.fromEntries(Object.keys(methods).map((name) => [is12 ? `LMS${name}` : name, guard(name)]));
}
