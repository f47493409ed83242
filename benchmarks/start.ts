/**
 * Time until the installed package is ready. Another checkout, which must be installed, starts its demo in turns with the
 * package's. The first round creates the data and is not counted.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { median, printReport, table, times } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { inTurns, medianRatio } from './runner/rounds.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

const MAX_UP_SECONDS = 5;
const MAX_DEMO_RATIO = 0.7;
const TIMEOUT_MS = 180_000;

const { checkout: other, rounds } = readArguments('start');

using project = temporaryFolder('start');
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
const otherData = path.join(project.path, 'other');
const commands = [
  { name: 'seatlog up --brokers 3', args: [seatlog, 'up', '--brokers', '3', '--port', '0'] },
  { name: 'seatlog demo', args: [seatlog, 'demo'] },
];
if (other !== undefined)
  commands.push({ name: `demo of ${other}`, args: [`${other}/scripts/bootstrap.mjs`, 'demo', '--data', otherData] });
const measured = await inTurns(commands, rounds, ({ args }) => secondsUntilReady(args), 1);
const subjects = measured.map(({ name, turns }) => ({ name, seconds: turns }));

const [, demo, otherDemo = null] = subjects;
const ratio = otherDemo && medianRatio(demo?.seconds ?? [], otherDemo.seconds, (seconds) => seconds);
const rows = subjects.map(({ name, seconds }) => [
  name,
  ...[median(seconds), Math.min(...seconds), Math.max(...seconds)].map((value) => value.toFixed(1)),
]);
printReport(
  `${table([['seconds until ready', 'median', 'fastest', 'slowest'], ...rows])}
  Limit of up: ${MAX_UP_SECONDS} s.${ratio === null ? '' : ` Demo: ${times(ratio)} the other's time, limit ${times(MAX_DEMO_RATIO)}.`}`,
  { subjects, ratio },
);
