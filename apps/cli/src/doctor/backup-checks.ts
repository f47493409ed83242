/** The part of `seatlog doctor` about the daily backups. */
import { errorMessage, type FileSystem, nodeFileSystem } from '@seatlog/runtime';
import { listDailyBackups, MAX_BACKUP_AGE_MS } from '../daily-backups.ts';
import type { Finding } from './cluster-checks.ts';
import { checkSpace } from './disk-space.ts';

/** Returns nothing without a folder. Having no backup is only a warning, because the first one may not be due yet. */
export function checkBackups(
  folder: string | undefined,
  now: number,
  disk: Pick<FileSystem, 'diskSpace'> = nodeFileSystem,
): Finding[] {
  if (!folder) return [];
  try {
    const space = disk.diskSpace(folder);
    const hint = 'enlarge the disk, or move files to another one';
    return [checkAge(folder, now), ...(space === null ? [] : checkSpace('the backups', space, hint))];
  } catch (error) {
    return [{ status: 'failed', message: `cannot read the backups: ${errorMessage(error)}`, hint: 'check the folder' }];
  }
}

function checkAge(folder: string, now: number): Finding {
  const [latest] = listDailyBackups(folder, now);
  const hint = `read the log of the service or job \`backup\`; \`seatlog backup --daily ${folder}\` takes one now`;
  if (latest === undefined) return { status: 'warning', message: `there is no daily backup in ${folder}`, hint };
  const ageMs = Math.max(0, now - latest.takenAt);
  const message = `the latest daily backup is ${Math.floor(ageMs / 3_600_000)} h old: ${latest.file}`;
  return ageMs <= MAX_BACKUP_AGE_MS ? { status: 'ok', message } : { status: 'failed', message, hint };
}
