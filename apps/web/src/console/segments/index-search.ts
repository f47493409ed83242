/** The binary search in an offset index, step by step. Pure. */
export const ENTRY_BYTES = 8;

export interface IndexEntry {
  /** Last offset of the batch at `position`. */
  readonly offset: number;
  readonly position: number;
}

/** Compares the entry `middle`, while the entries from `low` to `high` are candidates. */
export interface Comparison {
  readonly low: number;
  readonly high: number;
  readonly middle: number;
  readonly offset: number;
}

export function decodeIndex(bytes: Uint8Array, baseOffset: number): readonly IndexEntry[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  return Array.from({ length: bytes.length / ENTRY_BYTES }, (_, slot) => ({
    offset: baseOffset + view.getUint32(slot * ENTRY_BYTES),
    position: view.getUint32(slot * ENTRY_BYTES + 4),
  }));
}

/** Finds the last entry whose offset is at most the target. `slot` is -1 if there is none. */
export function searchIndex(entries: readonly IndexEntry[], target: number) {
  const comparisons: Comparison[] = [];
  let low = 0;
  let high = entries.length - 1;
  while (low <= high) {
    const middle = (low + high) >>> 1;
    const offset = entries[middle]?.offset ?? 0;
    comparisons.push({ low, high, middle, offset });
    if (offset <= target) low = middle + 1;
    else high = middle - 1;
  }
  return { comparisons, slot: high, position: entries[high]?.position ?? 0 };
}
