import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns `leader-epoch-checkpoint` in one line: version, count, then each epoch with its start offset. Empty if there
 * is no file.
 */
export function readEpochFile(partitionFolder: string): string {
  return readLines(join(partitionFolder, 'leader-epoch-checkpoint')).join(' ');
}

export function readHighWatermark(logDirectory: string, topic: string, partition: number): number | null {
  const lines = readLines(join(logDirectory, 'replication-offset-checkpoint'));
  const own = lines.map((line) => line.split(' ')).find(([name, index]) => name === topic && index === `${partition}`);
  return own?.[2] === undefined ? null : Number(own[2]);
}

function readLines(file: string): readonly string[] {
  return existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split('\n') : [];
}
