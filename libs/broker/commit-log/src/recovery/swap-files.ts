import type { FileSystem } from '@seatlog/runtime';
import { walkBatches } from '../segments/batch-walk.ts';
import {
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  parseSegmentFileName,
  SWAP_SUFFIX,
  segmentFilePath,
  type SegmentFileName,
} from '../segments/segment-files.ts';

const TEMPORARY_SUFFIX = '.tmp';

/**
 * Completes what a crash interrupted: removes files marked for deletion and partly written ones, and completes swaps
 * of compacted segments (C11). Other files are left alone. Returns the names of the log files that were swapped in.
 *
 * A swap takes effect when the last `.cleaned` file has become a `.swap` file. The log file gets its final name before
 * the indexes do, so that an index with a final name next to a `.log.swap` always belongs to an old segment.
 */
export function completeSwaps(files: FileSystem, directory: string): string[] {
  const names = files.readDirectory(directory).map((entry) => entry.name);
  const firstUnfinished = Math.min(
    ...names.flatMap((name) => parseSuffixedName(name, CLEANED_SUFFIX)?.baseOffset ?? []),
  );
  const logs: string[] = [];
  const indexes: string[] = [];
  const unfinished: string[] = [];
  for (const name of names) {
    const swap = parseSuffixedName(name, SWAP_SUFFIX);
    if (swap === null) continue;
    if (swap.baseOffset >= firstUnfinished) unfinished.push(name);
    else (swap.type === 'log' ? logs : indexes).push(name);
  }
  // Each step is synced, because another crash may interrupt this.
  const step = (targets: readonly string[], action: (name: string) => void): void => {
    for (const name of targets) action(name);
    if (targets.length > 0) files.syncDirectory(directory);
  };
  step(unfinished, (name) => files.unlink(`${directory}/${name}`));
  step(names.filter(isTemporary), (name) => files.unlink(`${directory}/${name}`));
  step(logs, (name) => completeSwap(files, directory, name));
  step(indexes, (name) => files.rename(`${directory}/${name}`, `${directory}/${name.slice(0, -SWAP_SUFFIX.length)}`));
  for (const name of names) removeStrayIndex(files, directory, name);
  return logs;
}

function isTemporary(name: string): boolean {
  return (
    name.endsWith(DELETED_SUFFIX) || name.endsWith(TEMPORARY_SUFFIX) || parseSuffixedName(name, CLEANED_SUFFIX) !== null
  );
}

function parseSuffixedName(name: string, suffix: string): SegmentFileName | null {
  return name.endsWith(suffix) ? parseSegmentFileName(name.slice(0, -suffix.length)) : null;
}

function completeSwap(files: FileSystem, directory: string, name: string): void {
  const baseOffset = parseSuffixedName(name, SWAP_SUFFIX)?.baseOffset ?? 0;
  const end = endOffsetOf(files, `${directory}/${name}`, baseOffset);
  for (const entry of files.readDirectory(directory)) {
    const segment = parseSegmentFileName(entry.name);
    if (segment === null || segment.baseOffset < baseOffset || segment.baseOffset >= end) continue;
    if (segment.type !== 'snapshot') files.unlink(`${directory}/${entry.name}`);
  }
  files.rename(`${directory}/${name}`, segmentFilePath(directory, baseOffset, 'log'));
}

function endOffsetOf(files: FileSystem, path: string, baseOffset: number): number {
  const file = files.open(path, 'read');
  let end = baseOffset + 1;
  try {
    const options = { from: 0, to: file.size(), expectedOffset: baseOffset, depth: 'headers' } as const;
    walkBatches(file, options, (_bytes, _position, lastOffset) => {
      end = lastOffset + 1;
      return true;
    });
  } finally {
    file.close();
  }
  return end;
}

function removeStrayIndex(files: FileSystem, directory: string, name: string): void {
  const segment = parseSegmentFileName(name);
  if (segment === null || segment.type === 'log' || segment.type === 'snapshot') return;
  if (files.stat(segmentFilePath(directory, segment.baseOffset, 'log')) === null) files.unlink(`${directory}/${name}`);
}
