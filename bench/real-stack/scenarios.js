// The scenarios. Each one's settings configure both the real stack and its system file, so neither can be fitted to
// the other. Service times and timeouts are in milliseconds, and other times are in seconds.

// Web workers block on the database, so the tiers form a closed network when they're saturated. Mean value analysis
// puts its capacity at 186 requests a second, which is less than either tier could handle alone.
const BASE = {
  warmup: 10,
  web: { instances: 2, workers: 6, blocking: true, time: { mean: 20 } },
  db: { workers: 8, time: { mean: 40 } },
};
const CAPACITY = 186;

// Blocking would cap the calls in progress, and so prevent the storm.
const storm = (budget) => ({
  ...BASE,
  rate: 120,
  warmup: 30,
  duration: 50,
  web: { ...BASE.web, blocking: false, call: { timeout: 500, retries: 2, budget } },
  slow: { at: 10, for: 3, times: 10 },
  figures: ['success', 'recovery'],
});

const instant = { workers: 1, time: { constant: 0.1 } };

export const SCENARIOS = {
  saturation: { ...BASE, rate: 220, duration: 70, figures: ['throughput'] },
  'load-50': { ...BASE, rate: Math.round(0.5 * CAPACITY), duration: 130, figures: ['p50', 'p99'] },
  'load-80': { ...BASE, rate: Math.round(0.8 * CAPACITY), duration: 310, figures: ['p50', 'p99'] },
  storm: storm(),
  'storm-budget': storm(10),

  // The rest exercise things that the model leaves out, so it's expected to be wrong.
  'sub-millisecond': {
    rate: 200,
    warmup: 15,
    duration: 30,
    web: { ...instant, instances: 2 },
    db: instant,
    figures: ['p50', 'p99'],
  },
  'time-slicing': {
    rate: 40,
    warmup: 5,
    duration: 45,
    web: { ...instant, instances: 2 },
    db: { workers: 8, isCpuBound: true, time: { constant: 5, tail: { percent: 5, constant: 200 } } },
    figures: ['p50', 'p90', 'p99'],
  },
  killed: {
    ...BASE,
    rate: 50,
    warmup: 5,
    duration: 25,
    kill: { at: 5 },
    figures: ['success'],
    // Other descriptions of the same stack, as edits to its system file.
    variants: {
      'as `fail` with a retry': (file) =>
        file.replace('crash:', 'fail:').replace('to: web', 'to: web, retries: 1'),
    },
  },
};

/** The time after which the load generator gives up on a request, in milliseconds. */
export const CLIENT_TIMEOUT = 20_000;

/** Returns a scenario's system file. */
export function systemFile({ rate, warmup, duration, web, db, slow, kill }) {
  const { timeout, retries = 0, budget } = web.call ?? {};
  const policy = list([`retries: ${retries}`, timeout && `timeout: ${timeout}ms`, budget && `budget: ${budget}%`]);
  const faults = [
    slow && `{ at: ${slow.at}s, for: ${slow.for}s, slow: db, times: ${slow.times} }`,
    kill && `{ at: ${kill.at}s, crash: web-2 }`,
  ];
  return `
duration: ${duration}s
warmup: ${warmup}s
network: { latency: 50us }
clients:
  users: { rate: ${rate}, calls: [{ to: nginx, timeout: ${CLIENT_TIMEOUT}ms }] }
balancers:
  nginx: { calls: [{ to: web }] }
services:
  web: { instances: ${web.instances}, ${server(web)}, blocking: ${!!web.blocking}, calls: [{ to: db, ${policy} }] }
  db: { ${server(db)} }
faults: [${list(faults)}]
`;
}

const list = (items) => items.filter(Boolean).join(', ');

// Workers that only wait don't compete with each other, as if each had a core.
function server({ workers, isCpuBound, time }) {
  return `workers: ${workers}, cores: ${isCpuBound ? 1 : workers}, time: ${distribution(time)}`;
}

function distribution({ mean, constant, tail }) {
  if (mean) return `exponential ${mean}ms`;
  return tail ? `mixture ${100 - tail.percent}% ${constant}ms else ${tail.constant}ms` : `${constant}ms`;
}
