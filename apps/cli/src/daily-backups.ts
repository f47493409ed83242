/** A folder of daily backups. The time of a backup is in its name, because a copy of a file has a new date. */
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** 03:17 UTC, as in the CronJob of Kubernetes. */
const DUE_AT_MS = 3 * HOUR_MS + 17 * 60_000;
const NAME = /^daily-(\d{4}-\d\d-\d\d)-(\d\d)(\d\d)(\d\d)(-\d+)?\.dump$/;
const UNFINISHED_NAME = /^daily-.*\.dump\.\d+\.partial$/;

export const KEPT_BACKUPS = 14;
/** A day, and the time that a large backup may take. The alert SeatlogBackupOld has the same limit. */
export const MAX_BACKUP_AGE_MS = 26 * HOUR_MS;

export interface DailyBackup {
  readonly file: string;
  readonly takenAt: number;
}

/** Returns the newest first. It leaves out those that a wrong clock has dated ahead, because they would stay the newest. */
export function listDailyBackups(folder: string, now: number): DailyBackup[] {
  const backups = readdirSync(folder).flatMap((name) => {
    const takenAt = NAME.test(name) ? Date.parse(name.replace(NAME, '$1T$2:$3:$4Z')) : Number.NaN;
    return takenAt <= now + HOUR_MS ? [{ file: join(folder, name), takenAt }] : [];
  });
  return backups.sort((one, other) => other.takenAt - one.takenAt);
}

/** A backup that was missed, because the machine was off, is due at once. */
export function isBackupDue(latest: DailyBackup | undefined, now: number): boolean {
  return latest === undefined || latest.takenAt < now - ((now - DUE_AT_MS) % DAY_MS);
}

/**
 * Call it only after a new backup is complete. Backups that are older than the database stay, because they are of a
 * database that was lost, and only they have the names of its buyers. Returns the files that it has deleted.
 */
export function deleteOldBackups(folder: string, databaseCreatedAt: number, now: number): string[] {
  const ofDatabase = listDailyBackups(folder, now).filter(({ takenAt }) => takenAt >= databaseCreatedAt);
  const files = ofDatabase.slice(KEPT_BACKUPS).map(({ file }) => file);
  for (const file of files) rmSync(file, { force: true });
  return files;
}

/** Deletes what a killed backup has left. A file that was written in the last hour may be of one that still runs. */
export function deleteUnfinishedBackups(folder: string, now: number): void {
  for (const name of readdirSync(folder).filter((one) => UNFINISHED_NAME.test(one))) {
    const writtenAt = statSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs ?? now;
    if (writtenAt < now - HOUR_MS) rmSync(join(folder, name), { force: true });
  }
}
