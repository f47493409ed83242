// @module-tag long
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { describe, expect, it } from 'vitest';
import { runSeatlog } from '../testing/run-seatlog.ts';

const STADIUM = '--buyers 1000000 --seats 60000 --minutes 10';

const plan = (args: string, calibration = 'docs/capacity-planning/two-cores.json') =>
  runSeatlog(['plan', ...args.split(' '), '--calibration', join(repositoryRoot, calibration)]);

describe('seatlog plan', () => {
  it('prints the same plan as text and as JSON', async () => {
    const { machines, forecast } = JSON.parse((await plan(`${STADIUM} --cores 4 --format json`)).stdout);
    expect(forecast.orders).toBe(30_000);
    const { stdout } = await plan(`${STADIUM} --cores 4`);
    expect(stdout).toContain(`plan for ${machines} machines with 4 cores`);
    expect(stdout).toContain('About 30,000 buyers get seats');
  });

  it('finds that one machine is enough for a small sale', async () => {
    const { stdout } = await plan('--buyers 100 --seats 500 --minutes 10');
    expect(stdout).toMatch(/one machine .* is enough[^]*Nobody waits[^]*does not sell out/);
  });

  it.each([
    ['--buyers 10 --seats 10', '--minutes'],
    [`${STADIUM} --abandoned 10`, 'from 0 to 0.9'],
    [`${STADIUM} --check`, 'fewer --buyers'],
    [`${STADIUM} --check --declined 0.2`, 'cannot be used with'],
  ])('rejects %s', async (args, message) => {
    expect(await plan(args)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
  });

  it('rejects a file that is not a calibration', async () => {
    expect(await plan(STADIUM, 'package.json')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('--calibrate'),
    });
  });
});
