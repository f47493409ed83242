import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { folderOfTest, ScriptedProcess } from '@seatlog/local-stack/testing';
import { Stage } from './stage.ts';
import { supervise } from '@seatlog/local-stack';

async function openStage() {
  const stage = await Stage.open();
  const dataDirectory = folderOfTest();
  onTestFinished(() => stage[Symbol.asyncDispose]());
  const processes = new Map(['broker-1', 'console'].map((name) => [name, new ScriptedProcess(name)]));
  const ghostBuyers = {
    settings: { perMinute: 120 },
    eventId: 'gala',
    async moveTo(eventId: string) {
      if (eventId === 'club') this.eventId = eventId;
      return eventId === 'club';
    },
    sendCrowd: () => ({ eventId: 'gala', hasArrived: true }),
    configure(settings: { perMinute: number }) {
      this.settings = settings;
    },
  };
  stage.attach({
    dataDirectory,
    ghostBuyers,
    processes: supervise({ processes }, new AbortController().signal, () => {}),
  });
  const { STAGE_URL, STAGE_KEY } = stage.stackOptions.console;
  const request = async (method: string, path: string, body?: object, headers = {}) => {
    const response = await fetch(`${STAGE_URL}${path}`, {
      method,
      headers: { authorization: `Bearer ${STAGE_KEY}`, 'content-type': 'application/json', ...headers },
      body: body === undefined ? null : JSON.stringify(body),
    });
    return { status: response.status, content: await response.json() };
  };
  return { request, dataDirectory };
}

describe('the stage', () => {
  it('moves the ghost buyers to another test event, and to no other', async () => {
    const { request } = await openStage();
    expect((await request('GET', '/ghosts?eventId=club')).content).toEqual({ perMinute: 0 });
    expect((await request('PUT', '/ghosts?eventId=real', { perMinute: 9 })).status).toBe(409);
    expect((await request('PUT', '/ghosts?eventId=club', { perMinute: 60 })).content).toEqual({ perMinute: 60 });
    expect((await request('GET', '/ghosts?eventId=gala')).content).toEqual({ perMinute: 0 });
  });

  it('changes the ghost buyers only for a client with the key', async () => {
    const { request } = await openStage();
    const put = (perMinute: number, headers = {}) => request('PUT', '/ghosts', { perMinute }, headers);
    expect(await put(600)).toEqual({ status: 200, content: { perMinute: 600 } });
    expect(await put(-1)).toMatchObject({ status: 400 });
    expect(await put(0, { authorization: 'Bearer guess' })).toMatchObject({ status: 401 });
    expect(await put(0, { origin: 'http://example.com' })).toMatchObject({ status: 403 });
    expect(await request('GET', '/ghosts')).toEqual({ status: 200, content: { perMinute: 600 } });
  });

  it('pauses, kills and starts all processes except the console', async () => {
    const { request } = await openStage();
    for (const [action, command, state] of [
      ['pause', 'kill -STOP 7', 'paused'],
      ['resume', 'kill -CONT 7', 'running'],
      ['kill', 'kill -9 7', 'down'],
      ['start', null, 'running'],
      ['kill-and-return', 'kill -9 7', 'running'],
    ]) {
      expect((await request('POST', '/processes/broker-1', { action })).content).toMatchObject({ command });
      expect((await request('GET', '/processes')).content).toMatchObject([{ name: 'broker-1', state }]);
    }
    expect(await request('POST', '/processes/console', { action: 'kill' })).toMatchObject({ status: 404 });
  });

  it('L14: reports the last error that a process has logged', async () => {
    const { request, dataDirectory } = await openStage();
    mkdirSync(join(dataDirectory, 'logs'));
    const lines = [{ level: 'error', time: 5, msg: 'fetch failed', error: { message: 'reset' } }, { level: 'info' }];
    writeFileSync(join(dataDirectory, 'logs/broker-1.log'), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
    const { content } = await request('GET', '/processes');
    expect(content).toMatchObject([{ lastError: { at: 5, text: 'fetch failed: reset' } }]);
  });

  it('zeroes indexes only inside the log directory of a stopped broker', async () => {
    const { request, dataDirectory } = await openStage();
    const zero = (partition: string) => request('POST', '/processes/broker-1', { action: 'zero-indexes', partition });
    const folder = join(dataDirectory, 'broker-1/seats-0');
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, '0.index'), 'an entry');
    expect(await zero('seats-0')).toMatchObject({ status: 409 });
    await request('POST', '/processes/broker-1', { action: 'stop' });
    expect(await zero('../broker-1/seats-0')).toMatchObject({ status: 400 });
    expect(await zero('seats-0')).toMatchObject({ status: 200 });
    expect(readFileSync(join(folder, '0.index'))).toEqual(Buffer.alloc(8));
  });
});
