// Types of the values that `window.faultline` returns, limited to the fields that the tests read.

export interface Node {
  id: string;
  client: boolean;
  status: 'up' | 'busy' | 'paused' | 'down' | 'left';
  role: string;
  cells: { label: string; text: string }[];
  offset: number;
  drift: number;
  slow: number;
  epoch: number | null;
  writing: number;
  synced: { with: string; error: number } | null;
  diskLatency: number | null;
  diskFull: boolean;
  diskSlow: number;
  /** The Byzantine behaviors that the node supports. `lying` is the ID of the active one. */
  lies: { id: string; sentence: string }[];
  lying: string | null;
  operations: string[];
}

export interface InFlightMessage {
  id: string;
  from: string;
  to: string;
  kind: string;
  text: string;
  sentAt: number;
  due: number;
  held: boolean;
  /** Whether the message will be lost instead of delivered. */
  doomed: boolean;
}

export interface Link {
  from: string;
  to: string;
  cut: boolean;
  loss: string | null;
  duplication: string | null;
  fifo: boolean | null;
  latency: string | null;
  bandwidth: string | null;
  queue: number;
  held: boolean;
  /** The message kinds that the link drops. */
  dropped: string[];
}

export interface View {
  time: number;
  event: number;
  nodes: Node[];
  /** The messages in flight. */
  flights: InFlightMessage[];
  links: Link[];
  verdicts: { property: string; holds: boolean; why: string; nodes: string[]; scope: string }[];
  next: { text: string; due: number; node: string }[];
  /** The explanation of the latest event, and the protocol rule behind it. */
  because: { text: string; source: string; rule: string } | null;
  workload: { text: string; issued: number; missed: number; finished: boolean } | null;
  /** Whether nodes can join and leave. */
  elastic: boolean;
}

export interface Branch {
  index: number;
  current: boolean;
  parent: number | null;
  base: number;
  length: number;
  label: string;
}

export interface Operation {
  process: string;
  call: string;
  result: string | null;
  invoked: number;
  returned: number | null;
}

export interface LessonStatus {
  slug: string;
  title: string;
  step: number;
  steps: number;
  /**
   * `ask` awaits a prediction, `turn` a dial value or an ordering, and `do` a goal. `told` means complete.
   */
  phase: 'ask' | 'watch' | 'turn' | 'do' | 'told' | 'end';
  /** What the step asks of the learner, such as `prediction`, `task`, `repair` or `playground`. */
  kind: string;
  answers: { step: number; question: string; chosen: string; right: boolean }[];
  goals: { id: string; text: string; met: boolean }[];
  tries: number;
  hints: number;
  score: number;
  completed: boolean;
}

export interface ActResult {
  event: number;
  at: number;
  text: string;
}
