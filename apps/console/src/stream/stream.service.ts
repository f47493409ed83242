import type { Writable } from 'node:stream';
import { setTimeout } from 'node:timers/promises';
import { BadRequestException, Injectable } from '@nestjs/common';
import { errorMessage } from '@seatlog/runtime';
import type { SubjectEvent } from '@seatlog/view-contracts';

type Reader = () => object | Promise<object>;

interface Source {
  readonly intervalMs: number;
  readonly open: (argument: string) => Reader;
  /** Lengthens the interval while orders need the CPU time. */
  readonly giveWay?: { wait(): Promise<void> } | undefined;
}

interface Watch {
  /** The last event that each client has received. */
  readonly clients: Map<Writable, Buffer | null>;
  latest: Buffer | null;
}

const MAX_UNREAD_BYTES = 256 * 1024;

/**
 * Sends the state of subjects such as `group/db-writer` to the tabs that watch them. A subject is read only while it
 * is watched, and is read and encoded once for all tabs. A tab that does not keep up skips states.
 */
@Injectable()
export class StreamService {
  readonly #sources = new Map<string, Source>();
  readonly #watches = new Map<string, Watch>();

  /** Defines the subjects `<name>` and `<name>/<argument>`. The argument comes from the client and is not validated. */
  poll(
    name: string,
    intervalMs: number,
    read: (argument: string) => object | Promise<object>,
    giveWay?: Source['giveWay'],
  ): void {
    this.#sources.set(name, { intervalMs, open: (argument) => () => read(argument), giveWay });
  }

  /** Like `poll`, for readers with a state. `open` is called when the first tab starts to watch. */
  follow(name: string, intervalMs: number, open: Source['open']): void {
    this.#sources.set(name, { intervalMs, open });
  }

  /** Throws if a subject is not defined. */
  validate(subjects: readonly string[]): void {
    for (const subject of subjects) this.#sourceOf(subject);
  }

  /** Sends the subject until the client closes. */
  watch(subject: string, client: Writable): void {
    const watch: Watch = this.#watches.get(subject) ?? { clients: new Map(), latest: null };
    watch.clients.set(client, null);
    client.once('close', () => watch.clients.delete(client));
    if (this.#watches.has(subject)) sendLatest(watch);
    else void this.#run(subject, watch);
  }

  async #run(subject: string, watch: Watch): Promise<void> {
    const { intervalMs, open, giveWay } = this.#sourceOf(subject);
    let read: Reader | undefined;
    let value: object | null = null;
    let previous = '';
    this.#watches.set(subject, watch);
    while (watch.clients.size > 0) {
      let error: string | null = null;
      try {
        read ??= open(subject.split('/').slice(1).join('/'));
        value = await read();
      } catch (cause) {
        error = errorMessage(cause);
      }
      const current = JSON.stringify([value, error]);
      if (current !== previous) watch.latest = encode({ subject, at: Date.now(), value, error });
      previous = current;
      sendLatest(watch);
      await setTimeout(intervalMs);
      await giveWay?.wait();
    }
    this.#watches.delete(subject);
  }

  #sourceOf(subject: string): Source {
    const source = this.#sources.get(subject.split('/')[0] ?? '');
    if (source !== undefined) return source;
    throw new BadRequestException(`Unknown subject ${subject}. Use one of: ${[...this.#sources.keys()].join(', ')}.`);
  }
}

function sendLatest({ clients, latest }: Watch): void {
  for (const [client, received] of clients) {
    if (received === latest || client.writableLength > MAX_UNREAD_BYTES) continue;
    client.write(latest);
    clients.set(client, latest);
  }
}

function encode(event: SubjectEvent): Buffer {
  return Buffer.from(`event: subject\ndata: ${JSON.stringify(event)}\n\n`);
}
