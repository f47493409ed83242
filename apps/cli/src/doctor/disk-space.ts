import type { Finding } from './cluster-checks.ts';

const MIN_FREE_SHARE = 0.1;
/** Writes fail before the last byte is used. A small disk is not full only because it is small. */
const FULL = { share: 0.02, bytes: 100_000_000 };

interface Space {
  readonly totalBytes: number | null;
  readonly usableBytes: number | null;
}

/** Returns nothing for a disk with enough space, or of an unknown size. */
export function checkSpace(subject: string, { totalBytes, usableBytes }: Space, hint: string): Finding[] {
  if (totalBytes === null || usableBytes === null || usableBytes >= MIN_FREE_SHARE * totalBytes) return [];
  const isFull = usableBytes < Math.min(FULL.share * totalBytes, FULL.bytes);
  const free = `${Math.floor((100 * usableBytes) / totalBytes)} % free space (${Math.floor(usableBytes / 1e6)} MB)`;
  const message = `the disk of ${subject} is ${isFull ? 'full' : 'nearly full'}, with ${free}`;
  return [{ status: isFull ? 'failed' : 'warning', message, hint }];
}
