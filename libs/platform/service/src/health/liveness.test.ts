import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { BackgroundLoop } from '../background-work/background-loop.ts';
import { HealthRegistry } from './health-registry.ts';

const fail = () => Promise.reject(new Error('down'));

async function statusAfter(health: HealthRegistry, checks: number) {
  for (let count = 0; count < checks; count++) await health.checkLiveness();
  return health.live().status;
}

function withConsumer(findHangs: () => Promise<string[]> = async () => ['the handler does not return']) {
  const health = new HealthRegistry();
  const checkHealth = () => {
    throw new Error('stalled');
  };
  health.registerConsumers({ checkHealth, enableHandOver() {}, startWhen() {}, progress: () => [], findHangs });
  return health;
}

describe('F74: the liveness probe', () => {
  it('fails if a consumer hangs in three checks in a row, and passes again when it continues', async () => {
    const hangs = ['the handler does not return'];
    const health = withConsumer(async () => hangs);
    expect([await statusAfter(health, 2), await statusAfter(health, 1)]).toEqual(['ok', 'unavailable']);
    expect(health.live().checks).toEqual({ progress: { status: 'down', detail: 'the handler does not return' } });
    hangs.pop();
    expect(await statusAfter(health, 1)).toBe('ok');
  });

  it.each<[string, (health: HealthRegistry) => void]>([
    ['a readiness check fails', (health) => health.register('replay', fail)],
    ['a store is away', (health) => health.registerStore('Redis', fail)],
    ['a statement is running', (health) => health.registerOutsideWait(() => true)],
    ['the process shuts down', (health) => health.startDraining()],
  ])('passes while %s', async (_, arrange) => {
    const health = withConsumer();
    arrange(health);
    expect(await statusAfter(health, 5)).toBe('ok');
  });

  it('passes while the brokers are away', async () => {
    expect(await statusAfter(withConsumer(fail), 5)).toBe('ok');
  });

  it.each([
    ['fails if the round of a vital loop hangs', true, 'unavailable'],
    ['passes if that loop is not vital', false, 'ok'],
  ])('%s', async (_, isVital, status) => {
    using now = vi.spyOn(performance, 'now').mockReturnValue(0);
    const [health, loop, round] = [new HealthRegistry(), new BackgroundLoop(), Promise.withResolvers<void>()];
    onTestFinished(() => (round.resolve(), loop.stop()));
    loop.start({ name: 'outbox', isVital, run: () => round.promise, pauseMs: 1000, onError() {} });
    now.mockReturnValue(119_000);
    expect(await statusAfter(health, 3)).toBe('ok');
    now.mockReturnValue(120_000);
    expect(await statusAfter(health, 3)).toBe(status);
  });

  it('passes if the rounds of a vital loop fail', async () => {
    using now = vi.spyOn(performance, 'now').mockReturnValue(0);
    const [loop, failure] = [new BackgroundLoop(), Promise.withResolvers<unknown>()];
    onTestFinished(() => loop.stop());
    loop.start({ name: 'outbox', isVital: true, run: fail, pauseMs: 1000, onError: failure.resolve });
    await failure.promise;
    now.mockReturnValue(600_000);
    expect(await statusAfter(new HealthRegistry(), 3)).toBe('ok');
  });
});
