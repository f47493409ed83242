import type { ServerResponse } from 'node:http';
import { Writable } from 'node:stream';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { EventStream } from './event-stream.ts';

/** A client that stops reading while `isReading` is false. */
class FakeClient extends Writable {
  text = '';
  isReading = true;
  #continue: (() => void) | undefined;

  writeHead(): this {
    return this;
  }

  override _write(bytes: Buffer, _encoding: string, callback: () => void): void {
    this.text += bytes.toString();
    if (this.isReading) callback();
    else this.#continue = callback;
  }

  readOn(): void {
    this.isReading = true;
    this.#continue?.();
  }

  get events(): readonly string[] {
    return [...this.text.matchAll(/^event: (\w+)$/gm)].map(([, type = '']) => type);
  }

  get lastId(): string {
    return [...this.text.matchAll(/^id: (.+)$/gm)].at(-1)?.[1] ?? '';
  }
}

let stream: EventStream;
let encodings = 0;
const counted = { toJSON: () => ({ encodings: (encodings += 1) }) };

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['performance'] });
  encodings = 0;
  stream = new EventStream({ snapshot: () => ({ type: 'snapshot', data: counted }) });
});
afterEach(() => {
  stream.close();
  vi.useRealTimers();
});

function connect(after?: string): FakeClient {
  const client = new FakeClient();
  stream.connect(client as unknown as ServerResponse, after);
  return client;
}

it('encodes each event once for all clients', () => {
  const clients = Array.from({ length: 1000 }, () => connect());
  stream.publish({ type: 'change', data: counted });
  expect(encodings).toBe(2);
  for (const client of clients) expect(client.events).toEqual(['snapshot', 'change']);
});

it('sends only the missed events to a client that reconnects, or a snapshot if they are no longer stored', () => {
  const { lastId } = connect();
  stream.publish({ type: 'change', data: {} });
  stream.publish({ type: 'change', data: {} });
  expect(connect(lastId).events).toEqual(['change', 'change']);
  expect(connect(`another-run.${lastId.split('.')[1]}`).events).toEqual(['snapshot']);
  stream.publishSnapshot();
  expect(connect(lastId).events).toEqual(['snapshot']);
});

it('sends nothing more to a client that does not read, and then a snapshot', async () => {
  const client = connect();
  client.isReading = false;
  for (let event = 0; event < 10; event += 1) stream.publish({ type: 'change', data: { text: 'x'.repeat(100_000) } });
  expect(client.writableLength).toBeLessThan(500_000);
  client.readOn();
  await expect.poll(() => client.events.at(-1)).toBe('snapshot');
  expect(client.events.length).toBeLessThan(10);
  stream.publish({ type: 'change', data: {} });
  expect(client.events.at(-1)).toBe('change');
});

it('writes nothing after it is closed, and keeps no client that has already left', () => {
  const [slow, gone, late] = [new FakeClient(), new FakeClient().destroy(), new FakeClient()];
  slow.isReading = false;
  for (const client of [slow, gone]) stream.connect(client as unknown as ServerResponse);
  expect(stream.clientCount).toBe(1);
  stream.close();
  stream.connect(late as unknown as ServerResponse);
  stream.publishSnapshot();
  expect([slow.errored, late.errored, late.writableEnded, stream.clientCount]).toEqual([null, null, true, 0]);
});

it('gives a later client a new snapshot, even if nothing has happened', () => {
  connect();
  vi.advanceTimersByTime(1000);
  expect(connect().text).toContain('{"encodings":2}');
});

it('sends a heartbeat only after ten seconds without an event', () => {
  stream.close();
  vi.useFakeTimers({ toFake: ['performance', 'setInterval', 'clearInterval'] });
  stream = new EventStream({ snapshot: () => ({ type: 'snapshot', data: {} }) });
  const client = connect();
  const heartbeatsAfter = (ms: number): number => {
    vi.advanceTimersByTime(ms);
    return client.text.match(/^:$/gm)?.length ?? 0;
  };
  expect(heartbeatsAfter(6000)).toBe(0);
  stream.publish({ type: 'change', data: {} });
  expect([9999, 1, 10_000].map(heartbeatsAfter)).toEqual([0, 1, 2]);
});
