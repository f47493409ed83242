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
import { print, query, repositoryRoot, runCommand, until, wipeDataDirectory } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import { readRunningStack, type RunningStack } from '@seatlog/ticketing-stack';
import { archiveOf, type Expected, pack } from './archive.ts';
import { dumpDatabase } from './database-dump.ts';
import { digestLogs } from './log-digest.ts';
import { leaveOpenQueues } from './open-queues.ts';
import { OWN_EVENT_FILE, sellOwnEvent, writeOwnEvent } from './own-event-sale.ts';
import { dumpRedis } from './redis-dump.ts';
import { send } from './shop-requests.ts';
import { leaveUnfinishedSale, parkForeignRecord, PAUSED_SERVICES, pidOf } from './unfinished-sale.ts';
import { prepareUpcomingSale, UPCOMING_EVENT_FILE, writeUpcomingEvent } from './upcoming-sale.ts';

const USAGE = 'Usage: npm run add-release -- <commit or tag> [--checkout folder]';
const BOOTSTRAP = 'scripts/bootstrap.mjs';
const DEMO_FILES = ['layout.json', 'token-secret', 'operator-secret', 'door-secret', 'broker-1', 'payment-simulator'];
const LAB_RUN = 'seatlog lab run --acks 1,all --replicas 1 --rate 100 --seconds 1 --warm-up 1 --repeats 1';
const LOAD_RUN = 'seatlog load --rate 5 --seconds 2';

interface Folders {
  readonly checkout: string;
  readonly work: string;
  /** Becomes the archive. */
  readonly kept: string;
}

/** What a release can do, according to the help of its demo. */
interface Features {
  readonly hasEventFiles: boolean;
  /** A release with a pace that the operator sets also parks foreign records. */
  readonly hasPace: boolean;
}

async function recordSale({ checkout, work, kept }: Folders, signal: AbortSignal): Promise<void> {
  const data = join(work, 'demo');
  const demo = [BOOTSTRAP, 'demo', '--brokers', '1', '--data', data];
  const help = execFileSync('node', [...demo, '--help'], { cwd: checkout, encoding: 'utf8' });
  execFileSync('node', [...demo, '--smoke', '--seed', '1'], { cwd: checkout, stdio: 'inherit' });
  cpSync(join(data, 'smoke-journal.jsonl'), join(kept, 'journal.jsonl'));

  const flags = ['--no-build', '--no-console'].filter((flag) => help.includes(flag));
  const hasEventFiles = help.includes('--event ');
  if (hasEventFiles) {
    writeOwnEvent(kept);
    flags.push('--event', join(kept, OWN_EVENT_FILE));
  }
  const hasPace = help.includes('--pace ');
  if (hasPace) {
    writeUpcomingEvent(kept);
    flags.push('--event', join(kept, UPCOMING_EVENT_FILE));
  }
  const child = spawn('node', [...demo, ...flags], { cwd: checkout, stdio: ['ignore', 'inherit', 'inherit'] });
  const exited = once(child, 'exit');
  let stack: RunningStack | undefined;
  try {
    const abortReason = () => (child.exitCode === null ? null : 'the demo has ended');
    stack = await until('the demo runs', () => readRunningStack(data), { signal, abortReason });
    await recordServers(stack, kept, { hasEventFiles, hasPace });
  } finally {
    child.kill('SIGTERM');
    if (stack !== undefined) {
      // The services are killed once the demo has stopped restarting them, so that their work stays undone.
      await until('the demo stops', () => readRunningStack(data) === undefined);
      for (const service of PAUSED_SERVICES) process.kill(pidOf(stack.processes, service), 'SIGKILL');
    }
    await exited;
  }
  for (const name of DEMO_FILES.filter((file) => existsSync(join(data, file)))) {
    cpSync(join(data, name), join(kept, 'demo', name), { recursive: true });
  }
}

async function recordServers(stack: RunningStack, kept: string, { hasEventFiles, hasPace }: Features): Promise<void> {
  const { apps, bookingApiUrl, brokers, databaseUrl, redisUrl } = stack.endpoints;
  // The database of release 0.16.0 has the paths of the event files, which would name a folder of this machine.
  const write = (file: string, content: unknown) =>
    writeFileSync(join(kept, file), JSON.stringify(content).replaceAll(kept, '/shop'));
  await using client = createClient({ brokers });
  const events = (await (await fetch(`${bookingApiUrl}/events`)).json()) as Expected['events'];
  const placeLastOrder = hasEventFiles ? await sellOwnEvent(stack.endpoints) : undefined;
  const ofPace = hasPace && {
    upcomingSale: await prepareUpcomingSale(stack.endpoints),
    openQueues: await leaveOpenQueues(stack.endpoints),
  };
  if (hasPace) await parkForeignRecord(databaseUrl, client);
  const sale = await leaveUnfinishedSale(stack, client);
  const hallOf = async ({ eventId }: { readonly eventId: string }) =>
    [eventId, (await send(`${apps['seat-projector']}/halls/${eventId}`)).body] as const;
  const ofEventFiles = placeLastOrder && {
    ownEvent: await placeLastOrder(),
    halls: Object.fromEntries(await Promise.all(events.map(hallOf))) as NonNullable<Expected['halls']>,
  };
  const { rows } = await query(databaseUrl, 'SHOW server_version');
  write('database.json', await dumpDatabase(databaseUrl));
  write('redis.json', await dumpRedis(redisUrl));
  write('expected.json', {
    ...sale,
    ...ofEventFiles,
    ...ofPace,
    postgresMajor: Number.parseInt(String(rows[0]?.['server_version']), 10),
    events,
    logs: await digestLogs(client),
  } satisfies Expected);
}

function recordLab({ checkout, work, kept }: Folders): void {
  if (!existsSync(join(checkout, 'load-tests/experiments'))) return;
  const lab = join(work, 'lab');
  const env = { ...process.env, SEATLOG_LAB_DIR: lab };
  // The other files are made from the data, and name folders of this machine.
  const isData = (path: string): boolean => !/^(logs|charts|(report|result)\..*|spike\.json)$/.test(basename(path));
  const keep = (name: string, command: string): void => {
    // The exit code is ignored, because a noisy run has the same files.
    spawnSync('node', [BOOTSTRAP, ...command.split(' ')], { cwd: checkout, env, stdio: 'inherit' });
    const run = findRun('last', lab);
    if (run.read().attempts.length === 0) throw new CommandError(`\`${command}\` has made no attempts.`);
    cpSync(run.path, join(kept, name), { recursive: true, filter: isData });
  };
  keep('lab-run', LAB_RUN);
  if (existsSync(join(kept, OWN_EVENT_FILE))) keep('load-run', LOAD_RUN);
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
