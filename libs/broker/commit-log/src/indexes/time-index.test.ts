import { describe, expect, it } from 'vitest';
import { TimeIndex } from './time-index.ts';

function indexOf(...entries: readonly (readonly [number, number])[]): TimeIndex {
  const index = new TimeIndex();
  for (const [timestamp, offset] of entries) index.maybeAppend(timestamp, offset);
  return index;
}

describe('the time index', () => {
  it('K2: is stored as timestamp int64 and relative offset int32, big endian', () => {
    const index = indexOf([1_700_000_000_000, 9], [1_700_000_000_500, 300]);
    expect(Buffer.from(index.encode()).toString('hex')).toBe(
      ['0000018bcfe56800', '00000009', '0000018bcfe569f4', '0000012c'].join(''),
    );
  });

  it('adds only timestamps above the last one', () => {
    const index = indexOf([100, 1], [100, 2], [90, 3], [-1, 4], [101, 5]);
    expect([index.entryCount, index.lastTimestamp, index.lastOffset]).toEqual([2, 101, 5]);
  });

  it('finds the entry before the largest one that is not later than the timestamp, otherwise the start of the segment', () => {
    const index = indexOf([100, 10], [200, 20], [300, 30]);
    expect([50, 100, 199, 200, 1000].map((time) => index.lookup(time))).toEqual([0, 0, 0, 10, 20]);
  });

  it('K4: rejects a file that ends within an entry or whose entries are not ascending', () => {
    const good = indexOf([100, 10], [200, 20]).encode();
    expect(TimeIndex.decode(good)?.lastTimestamp).toBe(200);
    expect(TimeIndex.decode(good.subarray(0, 20))).toBeNull();
    expect(TimeIndex.decode(new Uint8Array(24))).toBeNull();
    const falling = new Uint8Array(24);
    falling.set(indexOf([200, 20]).encode(), 0);
    falling.set(indexOf([100, 10]).encode(), 12);
    expect(TimeIndex.decode(falling)).toBeNull();
  });

  it('removes the entries of batches that contain or follow an offset', () => {
    const index = indexOf([100, 10], [200, 20]);
    index.truncate(20);
    expect(index.lastTimestamp).toBe(100);
  });
});
