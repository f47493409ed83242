/**
 * `npm run add-release -- <commit or tag> [--checkout folder]`: lets a release write a small sale, and keeps its data for
 * releases.test.ts. The release runs in a temporary clone, or in `--checkout`, and only through its public commands.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import { createClient } from '@seatlog/kafka-client';
import { callerPath, findRun } from '@seatlog/load-tests';
import {
  CommandError,
  print,
  query,
  readRunningStack,
  repositoryRoot,
  runCommand,
  type RunningStack,
  until,
  wipeDataDirectory,
} from '@seatlog/local-stack';
import { archiveOf, type Expected, pack } from './archive.ts';
import { dumpDatabase } from './database-dump.ts';
import { digestLogs } from './log-digest.ts';
import { dumpRedis } from './redis-dump.ts';
import { leaveUnfinishedSale, PAUSED_SERVICES, pidOf } from './unfinished-sale.ts';

const USAGE = 'Usage: npm run add-release -- <commit or tag> [--checkout folder]';
const BOOTSTRAP = 'scripts/bootstrap.mjs';
const DEMO_FILES = ['layout.json', 'token-secret', 'broker-1'];
const LAB_RUN = 'seatlog lab run --acks 1,all --replicas 1 --rate 100 --seconds 1 --warm-up 1 --repeats 1';
/** A calibration takes nine minutes, so the one that the release comes with is kept. */
const CALIBRATION = 'docs/capacity-planning/two-cores.json';

interface Folders {
  readonly checkout: string;
  readonly work: string;
  /** Becomes the archive. */
  readonly kept: string;
}

async function recordSale({ checkout, work, kept }: Folders, signal: AbortSignal): Promise<void> {
  const data = join(work, 'demo');
  const demo = [BOOTSTRAP, 'demo', '--brokers', '1', '--data', data];
  const help = execFileSync('node', [...demo, '--help'], { cwd: checkout, encoding: 'utf8' });
  execFileSync('node', [...demo, '--smoke', '--seed', '1'], { cwd: checkout, stdio: 'inherit' });
  cpSync(join(data, 'smoke-journal.jsonl'), join(kept, 'journal.jsonl'));

  const flags = ['--no-build', '--no-console'].filter((flag) => help.includes(flag));
  const child = spawn('node', [...demo, ...flags], { cwd: checkout, stdio: ['ignore', 'inherit', 'inherit'] });
  const exited = once(child, 'exit');
  let stack: RunningStack | undefined;
  try {
    const abortReason = () => (child.exitCode === null ? null : 'the demo has ended');
    stack = await until('the demo runs', () => readRunningStack(data), { signal, abortReason });
    await recordServers(stack, kept);
  } finally {
    child.kill('SIGTERM');
    if (stack !== undefined) {
      // The services are killed once the demo has stopped restarting them, so that their work stays undone.
      await until('the demo stops', () => readRunningStack(data) === undefined);
      for (const service of PAUSED_SERVICES) process.kill(pidOf(stack.processes, service), 'SIGKILL');
    }
    await exited;
  }
  for (const name of DEMO_FILES) cpSync(join(data, name), join(kept, 'demo', name), { recursive: true });
}

async function recordServers(stack: RunningStack, kept: string): Promise<void> {
  const { bookingApiUrl, brokers, databaseUrl, redisUrl } = stack.endpoints;
  const write = (file: string, content: unknown) => writeFileSync(join(kept, file), JSON.stringify(content));
  await using client = createClient({ brokers });
  const sale = await leaveUnfinishedSale(stack, client);
  const { rows } = await query(databaseUrl, 'SHOW server_version');
  write('database.json', await dumpDatabase(databaseUrl));
  write('redis.json', await dumpRedis(redisUrl));
  write('expected.json', {
    ...sale,
    postgresMajor: Number.parseInt(String(rows[0]?.['server_version']), 10),
    events: (await (await fetch(`${bookingApiUrl}/events`)).json()) as Expected['events'],
    logs: await digestLogs(client),
  } satisfies Expected);
}

function recordLab({ checkout, work, kept }: Folders): void {
  if (existsSync(join(checkout, CALIBRATION))) cpSync(join(checkout, CALIBRATION), join(kept, 'calibration.json'));
  if (!existsSync(join(checkout, 'docs/lab'))) return;
  const lab = join(work, 'lab');
  const env = { ...process.env, SEATLOG_LAB_DIR: lab };
  // The exit code is ignored, because a noisy run has the same files.
  spawnSync('node', [BOOTSTRAP, ...LAB_RUN.split(' ')], { cwd: checkout, env, stdio: 'inherit' });
  const run = findRun('last', lab);
  if (run.read().attempts.length === 0) throw new CommandError('The lab run has no attempts.');
  const isData = (path: string): boolean => !/^(logs|report\..*)$/.test(basename(path));
  cpSync(run.path, join(kept, 'lab-run'), { recursive: true, filter: isData });
}

await runCommand(async (signal) => {
  const { values, positionals } = parseArgs({ allowPositionals: true, options: { checkout: { type: 'string' } } });
  const [release = ''] = positionals;
  if (positionals.length !== 1 || !/^\w[\w.-]*$/.test(release)) throw new CommandError(USAGE);
  if (existsSync(archiveOf(release))) throw new CommandError(`${archiveOf(release)} exists, and must not change.`);
  for (const name of ['DATABASE_URL', 'REDIS_URL', 'BROKERS']) Reflect.deleteProperty(process.env, name);
  const work = mkdtempSync(join(tmpdir(), 'seatlog-release-'));
  // For root, PostgreSQL runs as another user, which must reach its folder.
  chmodSync(work, 0o755);
  try {
    const checkout = values.checkout === undefined ? join(work, 'checkout') : callerPath(values.checkout);
    if (values.checkout === undefined) {
      execFileSync('git', ['clone', '--quiet', '--no-checkout', repositoryRoot, checkout]);
      execFileSync('git', ['checkout', '--quiet', release], { cwd: checkout });
    }
    const folders = { checkout, work, kept: join(work, 'kept') };
    mkdirSync(folders.kept);
    await recordSale(folders, signal);
    recordLab(folders);
    pack(release, folders.kept, [work, checkout, repositoryRoot]);
  } finally {
    wipeDataDirectory(join(work, 'demo'));
    rmSync(work, { recursive: true, force: true });
  }
  print(`Wrote ${archiveOf(release)} (${Math.round(statSync(archiveOf(release)).size / 1000)} kB).`);
  return 0;
});
