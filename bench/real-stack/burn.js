// A CPU-bound worker process. It uses the milliseconds of CPU time in each message, however long that takes.

// The callback ignores the error if the service has exited, in which case this process is about to.
const send = (message) => process.send(message, () => {});

function cpuTime() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

process.on('message', (ms) => {
  const end = cpuTime() + ms;
  while (cpuTime() < end);
  send('done');
});
send('ready');
