/** Webhooks are stored with the change that causes them, and sent until the shop accepts them. */
import { createHmac } from 'node:crypto';
import { backoffMs } from '@seatlog/runtime';
import { newId } from './objects.ts';
import type { SimulatorSettings } from './settings.ts';
import type { Store } from './store.ts';

const MAX_IN_FLIGHT = 32;
const TIMEOUT_MS = 10_000;
const FIRST_RETRY_MS = 500;
const MAX_RETRY_MS = 60_000;
const GIVE_UP_AFTER_MS = 3 * 86_400_000;

interface Webhook {
  readonly id: number;
  readonly createdAt: number;
  readonly tries: number;
  readonly body: string;
}

export interface WebhookOptions {
  readonly store: Store;
  /** Without it, no webhook is stored. */
  readonly url: string | undefined;
  readonly secret: string;
  settings(): SimulatorSettings;
  random(): number;
}

export function signatureOf(body: string, secret: string, nowMs: number): string {
  const time = Math.floor(nowMs / 1000);
  return `t=${time},v1=${createHmac('sha256', secret).update(`${time}.${body}`).digest('hex')}`;
}

export class Webhooks {
  readonly #options: WebhookOptions;
  readonly #inFlight = new Set<number>();
  readonly #stopped = new AbortController();

  constructor(options: WebhookOptions) {
    this.#options = options;
  }

  get undelivered(): number {
    return this.#options.store.all<{ count: number }>('SELECT count(*) AS count FROM webhooks')[0]?.count ?? 0;
  }

  add(type: string, object: object): void {
    const options = this.#options;
    const settings = options.settings();
    if (options.url === undefined || options.random() < settings.missingWebhookShare) return;
    const now = Date.now();
    const event = { id: newId('evt_sim_'), object: 'event', type, created: Math.floor(now / 1000), data: { object } };
    for (let copies = options.random() < settings.doubledWebhookShare ? 2 : 1; copies > 0; copies--) {
      const delayMs = options.random() < settings.lateWebhookShare ? options.random() * settings.webhookDelayMs : 0;
      const dueAt = now + Math.round(delayMs);
      options.store.insert('webhooks', { createdAt: now, dueAt, tries: 0, body: JSON.stringify(event) });
    }
  }

  sendDue(): void {
    const { store, url } = this.#options;
    if (url === undefined) return;
    const sql = `SELECT * FROM webhooks WHERE dueAt <= ? ORDER BY dueAt LIMIT ${MAX_IN_FLIGHT}`;
    for (const webhook of store.all<Webhook>(sql, Date.now())) {
      if (this.#inFlight.size < MAX_IN_FLIGHT && !this.#inFlight.has(webhook.id)) void this.#send(url, webhook);
    }
  }

  stop(): void {
    this.#stopped.abort();
  }

  async #send(url: string, { id, createdAt, tries, body }: Webhook): Promise<void> {
    const { store, secret } = this.#options;
    this.#inFlight.add(id);
    const headers = { 'content-type': 'application/json', 'stripe-signature': signatureOf(body, secret, Date.now()) };
    const signal = AbortSignal.any([this.#stopped.signal, AbortSignal.timeout(TIMEOUT_MS)]);
    const isAccepted = await fetch(url, { method: 'POST', headers, body, signal, redirect: 'error' })
      .then(async (response) => (await response.body?.cancel(), response.ok))
      .catch(() => false);
    this.#inFlight.delete(id);
    if (this.#stopped.signal.aborted) return;
    const dueAt = Date.now() + backoffMs(tries, FIRST_RETRY_MS, MAX_RETRY_MS);
    if (isAccepted || dueAt > createdAt + GIVE_UP_AFTER_MS) store.run('DELETE FROM webhooks WHERE id = ?', id);
    else store.run('UPDATE webhooks SET tries = ?, dueAt = ? WHERE id = ?', tries + 1, dueAt, id);
    // More may be due than one sweep sends.
    if (this.#inFlight.size === 0) this.sendDue();
  }
}
