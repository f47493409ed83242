/** `seatlog logs` (L14). It reads files, so it also works after the demo has stopped. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { demoFolders, FileTail, formatLogEntry, parseLogLine } from '@seatlog/demo';
import { callerPath } from '@seatlog/load-tests';
import type { Context } from '../context.ts';
import { OperationError, UsageError } from '../failures.ts';

const POLL_MS = 250;
/** Of each file, for the first lines. */
const MAX_START_BYTES = 8 * 1024 * 1024;

interface LogsOptions {
  readonly follow?: boolean;
  readonly lines: number;
  readonly data?: string;
}

export async function runLogs(context: Context, service: string, { follow, lines, data }: LogsOptions): Promise<void> {
  const candidates = (data === undefined ? demoFolders() : [callerPath(data)]).map((one) => join(one, 'logs'));
  const folder = candidates.find((one) => existsSync(one));
  if (folder === undefined)
    throw new OperationError(`there are no logs in ${candidates.join(' or ')}`, 'start seatlog demo, or use --data');
  const allNames = (): readonly string[] => readdirSync(folder).flatMap((file) => /^(.+)\.log$/.exec(file)?.[1] ?? []);
  const wanted = service.trim().toLowerCase();
  const names = (): readonly string[] => allNames().filter((name) => name.includes(wanted));
  if (names().length === 0) throw new UsageError(`no log is named ${service}`, `use ${allNames().join(', ')}`);

  const tails = new Map<string, FileTail>();
  const { signal } = context.terminal;
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    const current = names();
    const width = Math.max(...current.map(({ length }) => length));
    const entries = current.flatMap((name) => {
      const tail = tails.getOrInsertComputed(name, () => new FileTail(join(folder, `${name}.log`)));
      const read = tail.read(isFirst ? MAX_START_BYTES : Infinity);
      // A line of text stays behind the line before it.
      let at = 0;
      return read.slice(isFirst ? Math.max(0, read.length - lines) : 0).map((line) => {
        const entry = parseLogLine(line);
        at = entry.at ?? at;
        return { at, text: formatLogEntry(entry, name.padEnd(width)) };
      });
    });
    await context.write(
      entries
        .sort((one, other) => one.at - other.at)
        .map(({ text }) => text)
        .join(''),
    );
    if (follow !== true) return;
    await sleep(POLL_MS, undefined, { signal }).catch(() => undefined);
  }
}
