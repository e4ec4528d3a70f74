// Added to every page by `cargo xtask serve`. Shows the first build's progress and any build's error, and reloads the
// page when a build succeeds. status.rs is the other half.
const POLL_MS = 300;
const url = new URL(import.meta.url);
/** The build that this page came from. It's empty on the page that waits for the first one. */
const served = url.searchParams.get('build');

// The shadow root keeps the site's styles out.
const host = document.createElement('div');
host.attachShadow({ mode: 'open' }).innerHTML = `
  <style>
    dialog { box-sizing: border-box; width: 52rem; padding: 24px; font: 16px/1.5 system-ui, sans-serif; border: 1px solid GrayText; border-radius: 12px; outline: none; }
    h1 { margin: 0; font-size: 1.5em; }
    progress { width: 100%; }
    pre { height: 40vh; margin: 12px 0; padding: 12px; overflow: auto; white-space: pre-wrap; overflow-wrap: anywhere; font-size: 13px; background: #8882; border-radius: 8px; }
    button { padding: 8px 16px; font: inherit; }
  </style>
  <dialog aria-labelledby="title" autofocus>
    <h1 id="title"></h1>
    <p role="status"></p>
    <progress aria-labelledby="title"></progress>
    <pre role="region" aria-label="Output" tabindex="0"></pre>
    <button>Show the last good build</button>
  </dialog>`;
const [dialog, title, summary, progress, output, button] = host.shadowRoot.querySelectorAll('dialog, dialog > *');
button.hidden = !served;
button.onclick = () => dialog.close();
dialog.onclose = () => served || dialog.showModal();

/** Returns a heading and a sentence. `status` is `null` if the server doesn't answer. */
function describe(status) {
  if (!status) return ['The server has stopped', 'Run “cargo xtask serve” to continue the build.'];
  if (status.failed) return ['The build failed', 'It starts again when you save a file.'];
  const stage = status.log.match(/^\[\d+\/\d+\].*/gm)?.at(-1) ?? 'Starting';
  return ['Building Faultline', `${stage}. This page becomes the site when it’s ready.`];
}

function show(status) {
  [title.textContent, summary.textContent] = describe(status);
  progress.hidden = !status || status.failed;
  if (!served) document.title = title.textContent;
  if (!host.isConnected) document.body.append(host);
  if (!dialog.open) dialog.showModal();
  if (!status) return;
  const log = status.log.replace(/\x1b\[[\d;]*m/g, '');
  // The first error matters most, and otherwise the latest line.
  const firstError = status.failed ? log.search(/^(npm )?error/m) : -1;
  output.textContent = log.slice(0, Math.max(firstError, 0));
  const rest = output.appendChild(document.createElement('span'));
  rest.textContent = log.slice(Math.max(firstError, 0));
  output.scrollTop = firstError < 0 ? output.scrollHeight : rest.offsetTop - output.offsetTop;
}

let previous;
setInterval(async () => {
  if (document.hidden && served) return;
  const status = await fetch(new URL('status', url)).then((response) => response.json()).catch(() => null);
  if (JSON.stringify(status) === previous) return;
  previous = JSON.stringify(status);
  if (status?.build && `${status.build}` !== served) location.reload();
  else if (status?.failed || !served) show(status);
  else dialog.close();
}, POLL_MS);
