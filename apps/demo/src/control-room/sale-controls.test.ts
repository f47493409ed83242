import { supervise } from '@seatlog/local-stack';
import { ScriptedProcess } from '@seatlog/local-stack/testing';
import { expect, it, onTestFinished } from 'vitest';
import { SaleControls } from './sale-controls.ts';

it('L14: tells the workers that it has removed from a killed one', async () => {
  const stopping = new AbortController();
  onTestFinished(() => stopping.abort());
  const names = ['reservation-worker', 'reservation-worker-2', 'reservation-worker-3'];
  const processes = new Map(names.map((name) => [name, new ScriptedProcess(name)]));
  const workers = supervise({ processes }, stopping.signal, () => {});
  const controls = new SaleControls({ endpoints: {} } as never, {} as never, {
    all: () => workers,
    add: async () => {},
  });
  await controls.change({ workers: 2 }, () => {});
  await workers[1]?.kill();
  expect(workers.map((worker) => controls.hasRemoved(worker))).toEqual([false, false, true]);
});
