import { describe, expect, it } from 'vitest';
import { HealthRegistry } from './health-registry.ts';

describe('health', () => {
  it('is ready if every check passes, and lists those that fail', async () => {
    const health = new HealthRegistry();
    expect(await health.ready()).toEqual({ status: 'ok', checks: {} });
    let broker: Error | null = new Error('no broker available');
    health.register('redis', () => {});
    health.register('broker', async () => {
      if (broker !== null) throw broker;
    });
    expect(await health.ready()).toEqual({
      status: 'unavailable',
      checks: { redis: { status: 'up' }, broker: { status: 'down', detail: 'no broker available' } },
    });
    broker = null;
    expect((await health.ready()).status).toBe('ok');
  });

  it('does not wait for a check that hangs', async () => {
    const health = new HealthRegistry();
    health.register('slow', () => new Promise(() => {}), { deadlineMs: 5 });
    expect(await health.ready()).toMatchObject({
      status: 'unavailable',
      checks: { slow: { detail: 'no response within 5 ms' } },
    });
  });

  it('is live whatever the checks report, and not ready while draining', async () => {
    const health = new HealthRegistry();
    health.register('database', () => {
      throw new Error('down');
    });
    expect(health.live().status).toBe('ok');
    health.startDraining();
    expect((await health.ready()).status).toBe('draining');
    expect(health.live().status).toBe('ok');
  });

  it('rejects two checks with the same name', () => {
    const health = new HealthRegistry();
    health.register('redis', () => {});
    expect(() => health.register('redis', () => {})).toThrow('named redis');
  });
});
