/**
 * The service `backup` of Compose. It runs `seatlog backup --daily` for the folder in its argument whenever a backup is
 * due. Its health check and its metric tell the age of the latest one.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { runCommand } from '@seatlog/local-stack/command';
import { backoffMs } from '@seatlog/runtime';
import { becomeOwnerOf } from '../become-owner.ts';
import { type DailyBackup, isBackupDue, listDailyBackups, MAX_BACKUP_AGE_MS } from '../daily-backups.ts';

const CHECK_INTERVAL_MS = 60_000;
const FIRST_RETRY_MS = 10_000;
const MAX_RETRY_MS = 3_600_000;
/** A backup that hangs would keep all later ones from starting. */
const TIMEOUT_MS = 6 * 3_600_000;
const METRIC = 'seatlog_backup_timestamp_seconds';

const { HTTP_HOST, HTTP_PORT } = process.env;
const [folder = '.'] = process.argv.slice(2);
const latest = (): DailyBackup | undefined => listDailyBackups(folder, Date.now())[0];

function respondTo(path: string | undefined): readonly [status: number, text: string] {
  const takenAt = latest()?.takenAt ?? 0;
  if (path?.startsWith('/metrics')) return [200, `# TYPE ${METRIC} gauge\n${METRIC} ${takenAt / 1000}\n`];
  return Date.now() - takenAt <= MAX_BACKUP_AGE_MS ? [200, 'ok'] : [503, 'the daily backup is missing; see the log'];
}

/** A process of its own returns its memory afterwards. It prints why it has failed. */
async function backUp(signal: AbortSignal): Promise<boolean> {
  const args = [...process.execArgv, join(import.meta.dirname, '../main.ts'), 'backup', '--daily', '.'];
  const child = spawn(process.execPath, args, { cwd: folder, stdio: 'inherit', timeout: TIMEOUT_MS });
  const stop = (): void => void child.kill();
  signal.addEventListener('abort', stop);
  const [code] = await once(child, 'exit');
  signal.removeEventListener('abort', stop);
  return code === 0;
}

await runCommand(async (signal) => {
  becomeOwnerOf(folder);
  createServer((request, response) => {
    const [status, text] = respondTo(request.url);
    response.writeHead(status, { 'content-type': 'text/plain; version=0.0.4' }).end(text);
  }).listen(Number(HTTP_PORT), HTTP_HOST);
  for (let failures = 0; !signal.aborted;) {
    const hasFailed = isBackupDue(latest(), Date.now()) && !(await backUp(signal));
    const pauseMs = hasFailed ? backoffMs(failures, FIRST_RETRY_MS, MAX_RETRY_MS) : CHECK_INTERVAL_MS;
    failures = hasFailed ? failures + 1 : 0;
    if (hasFailed && !signal.aborted)
      process.stderr.write(`The backup has failed. The next attempt is in ${pauseMs / 1000} s.\n`);
    await sleep(pauseMs, undefined, { signal }).catch(() => {});
  }
  return 0;
});
