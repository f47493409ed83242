/**
 * Type of a segment file. The name of the file is the base offset in twenty digits, so that the sorted names are
 * enough to find the segment of an offset.
 */
export type SegmentFileType = 'log' | 'index' | 'timeindex' | 'snapshot' | 'txnindex' | 'txncrc';

export const DELETED_SUFFIX = '.deleted';
/** Suffix of unfinished segments written by compaction. */
export const CLEANED_SUFFIX = '.cleaned';
/** Suffix of finished compacted segments that replace older ones. */
export const SWAP_SUFFIX = '.swap';

const OFFSET_DIGITS = 20;
const SEGMENT_FILE = /^(\d{20})\.(log|index|timeindex|snapshot|txnindex|txncrc)$/;

export interface SegmentFileName {
  readonly baseOffset: number;
  readonly type: SegmentFileType;
}

function segmentFileName(baseOffset: number, type: SegmentFileType): string {
  return `${String(baseOffset).padStart(OFFSET_DIGITS, '0')}.${type}`;
}

export function segmentFilePath(directory: string, baseOffset: number, type: SegmentFileType): string {
  return `${directory}/${segmentFileName(baseOffset, type)}`;
}

export function parseSegmentFileName(name: string): SegmentFileName | null {
  const match = SEGMENT_FILE.exec(name);
  if (match === null) return null;
  const baseOffset = Number(match[1]);
  return Number.isSafeInteger(baseOffset) ? { baseOffset, type: match[2] as SegmentFileType } : null;
}
