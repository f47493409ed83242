// `npm run dev`: starts the simulated payment provider and the services. It compiles each edit, and restarts the
// services that the edit affects. Ctrl-C stops everything.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { parseEnv } from 'node:util';

const WATCH = ['--watch', '--watch-preserve-output', '--enable-source-maps'];
const children = [];

function start(program, args, options) {
  const child = spawn(program, args, { stdio: 'inherit', ...options }).on('exit', stop);
  children.push(child);
  return child;
}

function stop() {
  for (const child of children) child.kill();
}

process.on('SIGTERM', stop);

// The provider prints its address and its key as variables. They replace those of a real account in the shell.
const stdio = ['ignore', 'pipe', 'inherit'];
const provider = start('seatlog', ['provider', '--port', '0', '--data', '.data/provider'], { stdio });
const env = { ...process.env, ...parseEnv(String(await once(provider.stdout, 'data'))) };

start('tsc', ['--watch', '--preserveWatchOutput', '--noEmitOnError']);
for (const name of ['api', 'worker', 'relay', 'payments']) start('node', [...WATCH, `dist/${name}/main.js`], { env });
