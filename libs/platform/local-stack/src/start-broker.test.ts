// @module-tag long
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { processStartTime } from './process-identity.ts';
import { startBroker } from './start-broker.ts';
import { folderOfTest } from './testing.ts';

describe('startBroker', () => {
  it('becomes ready, keeps its address after a kill and a restart, and is gone after a stop', async () => {
    const dataDirectory = folderOfTest();
    const broker = await startBroker({ dataDirectory });
    onTestFinished(() => broker.stop());
    expect((await fetch(`${broker.httpUrl}/healthz`)).status).toBe(200);
    expect(existsSync(join(dataDirectory, 'broker-1/meta.properties'))).toBe(true);
    broker.process.kill('SIGKILL');
    await broker.process.exited;
    await broker.process.restart();
    expect((await fetch(`${broker.httpUrl}/healthz`)).status).toBe(200);
    const pid = broker.process.pid;
    await broker.stop();
    expect(await broker.process.exited).toEqual({ code: 0, signal: null });
    expect(processStartTime(pid)).toBeUndefined();
  });

  it('reports why a broker does not start', async () => {
    const dataDirectory = folderOfTest();
    const properties = { 'num.partitions': 'many' };
    await expect(startBroker({ dataDirectory, properties })).rejects.toMatchObject({
      code: 'PROCESS_ENDED_EARLY',
      hint: expect.stringContaining('num.partitions'),
    });
  });
});
