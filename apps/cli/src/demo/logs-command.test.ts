import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { describe, expect, it } from 'vitest';
import { runSeatlog } from '../testing/run-seatlog.ts';

describe('seatlog logs', () => {
  it('L14: merges the logs by time into readable lines, follows one, and names the others', async () => {
    const data = folderOfTest();
    mkdirSync(join(data, 'logs'));
    const log = (name: string, second: number, fields: object) => {
      const time = new Date(2030, 0, 1, 14, 0, second);
      appendFileSync(join(data, 'logs', `${name}.log`), `${JSON.stringify({ level: 'info', time, ...fields })}\n`);
    };
    log('api', 2, { level: 'warn', msg: 'publishing failed', error: { message: 'no\u001b[2J leader' }, failed: 2 });
    log('worker', 1, { msg: 'started' });
    const { stdout } = await runSeatlog(['logs', '--data', data]);
    expect(stdout).toMatch(
      /^14:00:01 worker INFO  started\n14:00:02 api    WARN  publishing failed: no.* {2}failed=2\n$/,
    );
    expect(stdout).not.toContain('\u001b');

    const stop = new AbortController();
    const following = runSeatlog(['logs', 'worker', '-f', '--data', data], { signal: stop.signal });
    await sleep(50);
    log('worker', 3, { msg: 'stopped' });
    await sleep(600);
    stop.abort();
    expect((await following).stdout).toBe('14:00:01 worker INFO  started\n14:00:03 worker INFO  stopped\n');
    expect((await runSeatlog(['logs', 'mail', '--data', data])).stderr).toContain('use api, worker');
  });
});
