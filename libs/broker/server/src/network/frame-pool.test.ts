import { describe, expect, it } from 'vitest';
import { FramePool } from './frame-pool.ts';

describe('FramePool', () => {
  it('reuses memory once all frames in it are released, and limits how much it keeps', () => {
    const memory = new FramePool();
    const leases = Array.from({ length: 20 }, () => memory.lease(3 * 1024 * 1024));
    expect(memory.idleBytes).toBe(0);
    for (const lease of leases) lease.release();
    expect(memory.idleBytes).toBe(32 * 1024 * 1024);
    const buffers = new Set(leases.map((lease) => lease.bytes.buffer));
    expect(buffers.has(memory.lease(2_500_000).bytes.buffer)).toBe(true);
  });

  it('never reuses a slab that still has a frame in use', () => {
    const memory = new FramePool();
    const held = memory.lease(60_000);
    held.bytes.fill(7);
    for (let round = 0; round < 50; round += 1) {
      const other = memory.lease(60_000);
      other.bytes.fill(1);
      other.release();
    }
    expect(held.bytes.every((byte) => byte === 7)).toBe(true);
  });
});
