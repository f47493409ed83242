// @module-tag long
/** `npm run dev`. The tests only touch sources, because other tests use the checkout at the same time. */
import { once } from 'node:events';
import { readFileSync, utimesSync } from 'node:fs';
import { get } from 'node:http';
import { SourceMap, type SourceMapping } from 'node:module';
import { join } from 'node:path';
import { freePort, query, repositoryRoot, runningProcess, until } from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { readRunningStack } from '@seatlog/ticketing-stack';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { Command } from '../command.ts';
import { loggingProcessesIn, reportLogTails } from '../log-tails.ts';
import { openPage, useBrowser } from './browser.ts';
import { basketSeats, chooseSeats, confirmation, pay } from './shop-page.ts';

const TIMEOUT_MS = 180_000;
const PAY_STEP = 'apps/booking-api/src/checkout/3-pay.ts';

const save = (file: string): void => utimesSync(join(repositoryRoot, file), new Date(), new Date());

/** Finds a line of a source in the loaded scripts, through their source maps, as the debugger of an editor does. */
function locate(scripts: readonly string[], file: string, code: string): { url: string; lineNumber: number } {
  const lines = readFileSync(join(repositoryRoot, file), 'utf8').split('\n');
  const line = lines.findIndex((text) => text.includes(code));
  for (const url of scripts) {
    const map = new SourceMap(JSON.parse(readFileSync(new URL(`${url}.map`), 'utf8')));
    const lineNumber = map.payload.mappings.split(';').findIndex((_, index) => {
      const { originalSource, originalLine } = map.findEntry(index, Infinity) as SourceMapping;
      return originalLine === line && originalSource.endsWith(file);
    });
    if (lineNumber >= 0) return { url, lineNumber };
  }
  throw new Error(`no script has "${code}" of ${file}`);
}

async function attachDebugger(port: number) {
  const [target] = await (await fetch(`http://127.0.0.1:${port}/json`)).json();
  const socket = new WebSocket(target.webSocketDebuggerUrl);
  const messages: { id?: number; method?: string; params?: Record<string, unknown> }[] = [];
  socket.addEventListener('message', ({ data }) => messages.push(JSON.parse(data)));
  await once(socket, 'open');
  const send = async (method: string, params = {}): Promise<void> => {
    const id = messages.length;
    socket.send(JSON.stringify({ id, method, params }));
    await until(`${method} is done`, () => messages.some((message) => message.id === id));
  };
  await send('Debugger.enable');
  const events = (name: string) => messages.flatMap(({ method, params = {} }) => (method === name ? [params] : []));
  return { send, events, close: () => socket.close() };
}

describe('npm run dev', { tags: ['chromium', 'long'] }, () => {
  const data = join(folderOfSuite(), 'data');
  let dev: Command;
  let debuggerPort: number;
  let [shopUrl, consoleUrl] = ['', ''];

  useBrowser();
  beforeAll(async () => {
    debuggerPort = await freePort();
    dev = new Command('scripts/dev/main.ts', [
      `--inspect=${debuggerPort}`,
      '--no-build',
      '--brokers',
      '1',
      '--data',
      data,
    ]);
    await dev.waitForOutput('Following your edits', TIMEOUT_MS);
    [, shopUrl = '', consoleUrl = ''] = /reload at (\S+) and (\S+)\./.exec(dev.output) ?? [];
    const headers = { 'content-type': 'application/json' };
    await fetch(`${consoleUrl}/api/stage/ghosts`, { method: 'PUT', headers, body: '{"perMinute":0}' });
  });
  beforeEach(() => reportLogTails(() => loggingProcessesIn(data)));
  afterAll(async () => {
    dev.kill('SIGTERM');
    await dev.exited;
  });

  it('updates a page without a reload, and stops at a breakpoint when its basket is paid', async () => {
    const page = await openPage(`${shopUrl}/hall/spring-gala`);
    await chooseSeats(page, 'C-6-1');
    const loadedAt = await page.evaluate(() => performance.timeOrigin);
    const updated = page.waitForEvent('console', (message) => message.text().includes('hot updated'));
    save('apps/web/src/shop/basket/basket-panel.tsx');
    await updated;
    expect(await basketSeats(page)).toHaveLength(1);
    expect(await page.evaluate(() => performance.timeOrigin)).toBe(loadedAt);

    const { send, events, close } = await attachDebugger(debuggerPort);
    const scripts = events('Debugger.scriptParsed').flatMap(({ url, sourceMapURL }) =>
      sourceMapURL ? String(url) : [],
    );
    await send('Debugger.setBreakpointByUrl', locate(scripts, PAY_STEP, 'return NO_PAYMENT'));
    await pay(page);
    const paused = await until('the API stops', () => events('Debugger.paused')[0]);
    close();
    expect(paused).toHaveProperty('callFrames.0.functionName', 'pay');
    await confirmation(page).waitFor();
  });

  it('restarts only the service whose source was saved', async () => {
    const pids = () => ['booking-api', 'reservation-worker'].map((name) => runningProcess(data, name)?.pid);
    const before = pids();
    save(PAY_STEP);
    await dev.waitForOutput('✓ booking-api ready', TIMEOUT_MS);
    expect(pids().map((pid, index) => pid === before[index])).toEqual([false, true]);
    expect(dev.output).not.toContain('restarting it');
  });

  it('shows why the worker cannot store an order', async () => {
    const { databaseUrl } = readRunningStack(data)!.endpoints;
    const page = await openPage(`${shopUrl}/hall/spring-gala`);
    await chooseSeats(page, 'C-5-1');
    await query(databaseUrl, 'ALTER TABLE orders RENAME settled_at TO decided_at');
    await pay(page);
    await expect.poll(() => dev.output).toMatch(/reservation-worker WARN .*settled_at/);
    await query(databaseUrl, 'ALTER TABLE orders RENAME decided_at TO settled_at');
  });

  it('serves neither a foreign host nor the other files of the checkout', async () => {
    const [response] = await once(get(`${consoleUrl}/sale`, { headers: { host: 'other.test' } }), 'response');
    expect(response.destroy().statusCode).toBe(403);
    expect((await fetch(`${shopUrl}/@fs${repositoryRoot}/README.md`)).status).toBe(403);
  });

  it('stops its demo', async () => {
    dev.kill('SIGTERM');
    expect(await dev.exited).toEqual({ code: 0, signal: null });
    expect(runningProcess(data, 'postgres')).toBeUndefined();
  });
});
