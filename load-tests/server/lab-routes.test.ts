// @module-tag long
import { folderOfSuite } from '@seatlog/local-stack/testing';
import type { LabPlan, LabRun } from '@seatlog/view-contracts';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { ControlServer } from './control-server.ts';
import { findRun, listRuns } from '../run/run-folder/run-folder.ts';
import { activeRun, lockMachine } from '../run/runner/machine-lock.ts';
import { addLabRoutes } from './lab-routes.ts';

const directory = folderOfSuite();
const server = new ControlServer();
const demo = { suspend: vi.fn(async () => {}), resume: vi.fn() };
const headers = { authorization: `Bearer ${server.key}`, 'content-type': 'application/json' };

beforeAll(async () => {
  // The lock of the machine is in the temporary directory.
  vi.stubEnv('TMPDIR', directory).stubEnv('SEATLOG_LAB_DIR', directory);
  addLabRoutes(server.routes, demo);
  await server.listen();
});
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  vi.unstubAllEnvs();
});

async function post(matrix: object, query = '') {
  const request = { method: 'POST', headers, body: JSON.stringify(matrix) };
  const response = await fetch(`${server.url}/lab/runs?${query}`, request);
  return { status: response.status, ...((await response.json()) as LabPlan) };
}

it('plans a matrix or a changed experiment without starting it, and explains invalid settings', async () => {
  expect(await post({ acks: [1, 'all'], repeats: 2 }, 'dryRun=true')).toMatchObject({
    cells: 2,
    attempts: 6,
    command: 'npx seatlog lab run --acks 1,all --repeats 2',
  });
  expect(await post({ repeats: 1 }, 'dryRun=true&experiment=acks-and-death')).toMatchObject({
    rounds: 1,
    command: 'npx seatlog lab run acks-and-death --repeats 1',
  });
  expect(await post({ akcs: 1 })).toEqual({ status: 400, detail: expect.stringContaining('Did you mean acks?') });
  expect(listRuns()).toEqual([]);
});

it('plans a study by its name, and a sale from settings that name no file or address', async () => {
  expect(await post({}, 'dryRun=true&experiment=which-acks')).toMatchObject({
    attempts: 5,
    command: 'npx seatlog load which-acks',
    file: expect.stringContaining('questions:'),
  });
  expect(await post({ level: 'ticketing', rate: ['50', '100'], workers: [1, 2] }, 'dryRun=true')).toMatchObject({
    cells: 4,
    command: "npx seatlog load --rate '50, 100' --workers 1,2",
  });
  for (const name of ['target', 'event', 'arrivals', 'data'])
    expect(await post({ level: 'ticketing', rate: 5, [name]: 'x' })).toMatchObject({ status: 400 });
  expect(await post({ level: 'ticketing', rate: 0 })).toMatchObject({ status: 400 });
});

it('starts one run at a time, which a terminal can interrupt', async () => {
  const matrix = { brokers: 1, rate: 10, seconds: 600, repeats: 1 };
  const { id } = await post(matrix);
  expect(await post(matrix)).toEqual({ status: 409, detail: expect.stringContaining(id) });
  const folder = findRun(id);
  expect((await fetch(`${server.url}/lab/runs/${encodeURIComponent(`./${id}`)}`, { headers })).status).toBe(404);
  expect((await fetch(`${server.url}/lab/runs/${id}`)).status).toBe(401);
  await expect.poll(() => folder.events().length).toBeGreaterThan(1);
  process.kill(activeRun()!.pid, 'SIGINT');
  await expect.poll(() => folder.events().at(-1)).toMatchObject({ type: 'ended', state: 'interrupted' });
});

it('closes the shop only when its run has the machine, and counts its time down during an attempt', async () => {
  await expect.poll(() => demo.resume.mock.calls.length).toBeGreaterThan(0);
  const suspension = Promise.withResolvers<void>();
  demo.suspend.mockClear().mockReturnValueOnce(suspension.promise);
  const { id } = await post({ brokers: 1, rate: 10, seconds: 600, repeats: 1 });
  const read = async () => (await (await fetch(`${server.url}/lab/runs/${id}`, { headers })).json()) as LabRun;
  {
    using _other = await lockMachine('other', AbortSignal.timeout(60_000), () => {});
    await expect.poll(async () => (await read()).messages.join()).toContain('waiting for the run other');
    expect(demo.suspend).not.toHaveBeenCalled();
  }
  await expect.poll(() => demo.suspend.mock.calls.length).toBe(1);
  expect([activeRun()?.run, (await read()).attempt]).toEqual([id, null]);
  suspension.resolve();
  await expect.poll(async () => (await read()).attempt).not.toBeNull();
  const { etaSeconds } = (await read()).attempt!;
  await expect.poll(async () => (await read()).attempt?.etaSeconds).toBeLessThan(etaSeconds);
  process.kill(activeRun()!.pid, 'SIGINT');
  await expect.poll(async () => (await read()).state).toBe('interrupted');
});
