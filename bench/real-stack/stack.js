// The real stack: nginx, a web tier and a database tier, on loopback.
//
// Every child process exits when its pipe from this one closes, so even SIGKILL leaves nothing behind.

import { fork, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import { drive, get } from './load.js';
import { CLIENT_TIMEOUT } from './scenarios.js';

// Debian installs nginx outside an ordinary user's path.
const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin` };

/** A shell script that runs nginx in a temporary directory, with the configuration `$1`, until its input closes. */
const SUPERVISOR = `
  dir=$(mktemp -d) || exit
  printf %s "$1" > "$dir/nginx.conf"
  nginx -e stderr -p "$dir" -c nginx.conf &
  read -r _
  kill $!
  wait
  rm -r "$dir"`;

/** Returns nginx's version, such as "nginx/1.22.1". Throws if it isn't installed. */
export function nginxVersion() {
  const { error, stderr } = spawnSync('nginx', ['-v'], { env, encoding: 'utf8' });
  if (error) throw new Error("nginx isn't installed. On Debian or Ubuntu, run `apt-get install nginx-light`.");
  return stderr.match(/nginx\/\S+/)[0];
}

// Balancing and failure handling are nginx's defaults.
const nginxConfig = (port, backends) => `
  daemon off;
  pid nginx.pid;
  error_log stderr crit;
  worker_rlimit_nofile 16384;
  events { worker_connections 16384; }
  http {
    access_log off;
    ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${kind};`).join(' ')}
    upstream web {
      ${backends.map((backend) => `server 127.0.0.1:${backend.port};`).join(' ')}
      keepalive 256;
    }
    server {
      listen 127.0.0.1:${port};
      location / {
        proxy_pass http://web;
        proxy_http_version 1.1;
        proxy_set_header Connection "";
      }
    }
  }`;

async function startNginx(backends) {
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const { port } = probe.address();
  await once(probe.close(), 'close');
  // Detached, so that Ctrl-C doesn't stop the script before it has cleaned up.
  const options = { env, detached: true, stdio: ['pipe', 1, 2] };
  const child = spawn('sh', ['-c', SUPERVISOR, 'sh', nginxConfig(port, backends)], options);
  for (let tries = 0; !(await get(port, CLIENT_TIMEOUT)); tries++) {
    if (tries === 100) throw new Error("nginx didn't start.");
    await sleep(100);
  }
  return { child, port };
}

/** Resolves to a child's next message. Rejects if it exits first. */
function reply(child) {
  return new Promise((resolve, reject) => {
    child.once('message', resolve).once('exit', () => reject(new Error('A service exited unexpectedly.')));
  });
}

async function startService(settings) {
  const child = fork(new URL('service.js', import.meta.url), [JSON.stringify(settings)]);
  return { child, port: await reply(child) };
}

/** Runs a scenario on a new stack. Returns the result of `drive`, and the services' `timerLags` in milliseconds. */
export async function measure(scenario) {
  const db = await startService(scenario.db);
  const startWeb = () => startService({ ...scenario.web, downstream: db.port });
  const webs = await Promise.all(Array.from({ length: scenario.web.instances }, startWeb));
  const nginx = await startNginx(webs);

  const { slow, kill } = scenario;
  const at = (seconds, action) => setTimeout(action, seconds * 1000);
  if (slow) {
    at(slow.at, () => db.child.send({ slowdown: slow.times }));
    at(slow.at + slow.for, () => db.child.send({ slowdown: 1 }));
  }
  if (kill) at(kill.at, () => webs.pop().child.kill('SIGKILL'));
  const report = await drive(nginx.port, scenario, CLIENT_TIMEOUT);

  let timerLags = [];
  for (const { child } of [...webs, db]) {
    child.send('report');
    timerLags = timerLags.concat(await reply(child));
    child.disconnect();
  }
  nginx.child.stdin.end();
  await once(nginx.child, 'exit');
  return { ...report, timerLags };
}
