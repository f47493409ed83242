/**
 * An empty file in the directory of a partition records that compaction may have removed offsets, here or on the leader.
 * Without it, a start treats a gap as lost data. It is never removed, because gaps outlast a change of the policy.
 */
import type { FileSystem } from '@seatlog/runtime';

const FILE_NAME = 'offset-gaps';

export function hasGapMarker(files: FileSystem, directory: string): boolean {
  return files.stat(`${directory}/${FILE_NAME}`) !== null;
}

export function writeGapMarker(files: FileSystem, directory: string): void {
  files.open(`${directory}/${FILE_NAME}`, 'create').close();
  files.syncDirectory(directory);
}
