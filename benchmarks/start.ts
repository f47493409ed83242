/**
 * Time until the installed package is ready: `npm run bench -- start [other checkout]`. The other checkout, which must be
 * installed, starts its demo in turns with the package's. The first round creates the data and is not counted.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { repositoryRoot } from '@seatlog/local-stack';
import { parseInteger } from '@seatlog/runtime';
import { median, printReport, table, times } from './runner/report.ts';

const MAX_UP_SECONDS = 5;
const MAX_DEMO_RATIO = 0.7;
const TIMEOUT_MS = 180_000;

const { values, positionals } = parseArgs({
  options: { rounds: { type: 'string', default: '3' } },
  allowPositionals: true,
});
const rounds = parseInteger(values.rounds, { min: 1, max: 100 });
const other = positionals[0] === undefined ? null : path.resolve(process.env['INIT_CWD'] ?? '.', positionals[0]);

using project = fs.mkdtempDisposableSync(path.join(os.tmpdir(), 'seatlog-start-'));
// As root, PostgreSQL runs as another user.
fs.chmodSync(project.path, 0o755);
// Each subject uses its own compile cache.
const env = { ...process.env, NODE_COMPILE_CACHE: undefined, INIT_CWD: undefined };

function npm(...args: string[]): string {
  return execFileSync('npm', [...args, '--silent', `--prefix=${project.path}`], {
    cwd: project.path,
    env,
    encoding: 'utf8',
  });
}

async function secondsUntilReady(args: readonly string[]): Promise<number> {
  const start = performance.now();
  const child = spawn(process.execPath, args, { cwd: project.path, env, timeout: TIMEOUT_MS });
  let output = '';
  let seconds: number | undefined;
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      output += String(chunk);
      if (seconds !== undefined || !/Seatlog is running|The cluster is ready/.test(output)) return;
      seconds = (performance.now() - start) / 1000;
      child.kill();
    });
  }
  await once(child, 'close');
  if (seconds === undefined) throw new Error(`${args.join(' ')} did not become ready:\n${output}`);
  return seconds;
}

npm('install', '--prefer-offline', `./${npm('pack', repositoryRoot).trim().split('\n').at(-1)}`);
const seatlog = path.join(project.path, 'node_modules/.bin/seatlog');
const subject = (name: string, ...args: string[]) => ({ name, args, seconds: [] as number[] });
const up = subject('seatlog up --brokers 3', seatlog, 'up', '--brokers', '3', '--port', '0');
const demo = subject('seatlog demo', seatlog, 'demo');
const otherData = path.join(project.path, 'other');
const otherDemo =
  other === null
    ? null
    : subject(`demo of ${other}`, path.join(other, 'scripts/bootstrap.mjs'), 'demo', '--data', otherData);
const subjects = [up, demo, ...(otherDemo === null ? [] : [otherDemo])];

for (let round = 0; round <= rounds; round += 1) {
  for (const { args, seconds } of round % 2 === 0 ? subjects : subjects.toReversed()) {
    const took = await secondsUntilReady(args);
    if (round > 0) seconds.push(took);
  }
}

const ratio =
  otherDemo && median(otherDemo.seconds.map((seconds, round) => (demo.seconds[round] ?? Number.NaN) / seconds));
const rows = subjects.map(({ name, seconds }) => [
  name,
  ...[median(seconds), Math.min(...seconds), Math.max(...seconds)].map((value) => value.toFixed(1)),
]);
printReport(
  `${table([['seconds until ready', 'median', 'fastest', 'slowest'], ...rows])}
  Limit of up: ${MAX_UP_SECONDS} s.${ratio === null ? '' : ` Demo: ${times(ratio)} the other's time, limit ${times(MAX_DEMO_RATIO)}.`}`,
  { subjects: subjects.map(({ name, seconds }) => ({ name, seconds })), ratio },
);
