// `npm run dev`: compiles each edit, and restarts the services that it affects. Ctrl-C stops everything.
import { spawn } from 'node:child_process';

const WATCH = ['--watch', '--watch-preserve-output', '--enable-source-maps'];
const children = [
  spawn('tsc', ['--watch', '--preserveWatchOutput', '--noEmitOnError'], { stdio: 'inherit' }),
  ...['api', 'worker', 'relay'].map((name) => spawn('node', [...WATCH, `dist/${name}/main.js`], { stdio: 'inherit' })),
];

function stop() {
  for (const child of children) child.kill();
}

process.on('SIGTERM', stop);
for (const child of children) child.on('exit', stop);
