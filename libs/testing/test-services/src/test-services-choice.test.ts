import { describe, expect, it } from 'vitest';
import { chooseTestServices, startTestServices } from './test-services-choice.ts';

const engine = (): Promise<null> => Promise.resolve(null);
const noEngine = (): Promise<string> => Promise.resolve('no socket');
const mustNotProbe = (): Promise<never> => Promise.reject(new Error('the engine must not be probed'));
const external = { DATABASE_URL: 'postgres://x', REDIS_URL: 'redis://y' };

describe('TEST_SERVICES', () => {
  it('auto uses containers if an engine is available, otherwise embedded servers, and returns the reason', async () => {
    expect(await chooseTestServices({}, engine)).toMatchObject({ type: 'containers' });
    expect(await chooseTestServices({ TEST_SERVICES: 'auto' }, noEngine)).toEqual({
      type: 'embedded',
      reason: 'no container engine: no socket',
    });
  });

  it('auto falls back to embedded servers if containers cannot start, and containers does not', async () => {
    const start = (type: string) =>
      type === 'containers' ? Promise.reject(new Error('pull denied')) : Promise.resolve(type);
    expect(await startTestServices({}, engine, start)).toEqual({
      type: 'embedded',
      reason: 'containers could not start: pull denied',
      running: 'embedded',
    });
    await expect(startTestServices({ TEST_SERVICES: 'containers' }, engine, start)).rejects.toThrow(
      /pull denied.*TEST_SERVICES=embedded/,
    );
  });

  it('auto never uses the servers in DATABASE_URL and REDIS_URL', async () => {
    expect(await chooseTestServices(external, noEngine)).toMatchObject({ type: 'embedded' });
  });

  it('embedded does not probe for an engine', async () => {
    expect(await chooseTestServices({ TEST_SERVICES: 'embedded' }, mustNotProbe)).toMatchObject({
      type: 'embedded',
    });
  });

  it('containers without an engine is an error with a hint', async () => {
    await expect(chooseTestServices({ TEST_SERVICES: 'containers' }, noEngine)).rejects.toMatchObject({
      code: 'NO_CONTAINER_ENGINE',
      hint: expect.stringContaining('TEST_SERVICES=embedded'),
    });
  });

  it('external requires both URLs and names the missing one', async () => {
    const wanted = { TEST_SERVICES: 'external' };
    expect(await chooseTestServices({ ...wanted, ...external }, mustNotProbe)).toMatchObject({ type: 'external' });
    await expect(
      chooseTestServices({ ...wanted, DATABASE_URL: external.DATABASE_URL }, mustNotProbe),
    ).rejects.toMatchObject({ code: 'TEST_SERVICES_INVALID', problem: expect.stringContaining('REDIS_URL') });
    await expect(chooseTestServices(wanted, mustNotProbe)).rejects.toMatchObject({
      problem: expect.stringContaining('DATABASE_URL'),
    });
  });

  it('rejects an unknown value', async () => {
    await expect(chooseTestServices({ TEST_SERVICES: 'cloud' }, mustNotProbe)).rejects.toMatchObject({
      code: 'TEST_SERVICES_INVALID',
    });
  });
});
