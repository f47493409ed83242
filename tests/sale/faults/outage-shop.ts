/**
 * The table of outages (F74), and a shop on which to try it. Each part that the services depend on is behind a relay,
 * which can fail in each way. The tests run the table with shortened settings, and the benchmark `outages` measures it.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Journal } from '@seatlog/audit';
import { freePort, type RelayFault, SilentRelay, until } from '@seatlog/local-stack';
import { BookingApi, Buyer, type PurchaseResult } from '@seatlog/shop-client';
import { startMailServer } from './mail-server.ts';
import { SaleStack, SHORTENED_SETTINGS } from './sale-stack.ts';

export const PARTS = ['postgres', 'redis', 'broker', 'provider', 'mail'] as const;
export const FAULTS: readonly RelayFault[] = ['refused', 'frozen', 'silent'];
export type Part = (typeof PARTS)[number];

const ARRIVAL_INTERVAL_MS = 500;
/** As on the shop's page. */
const RETRY_MS = 1000;
const MAX_RECOVERY_MS = 180_000;
const SEATS_PER_ROW = 100;
const CONNECTIONS = 1024;
/** An empty value selects the default. */
const DEFAULT_SETTINGS = Object.fromEntries(Object.keys(SHORTENED_SETTINGS).map((name) => [name, '']));

export interface Outage {
  readonly parts: readonly Part[];
  readonly fault: RelayFault;
  readonly durationMs: number;
}

export interface Recovery {
  /** From the end of the fault until the shop was whole. */
  readonly recoveryMs: number;
  /** The last responses of the buyers who did not get a ticket, and the violations of the audit. */
  readonly failures: readonly string[];
}

interface Visitor {
  readonly email: string;
  result?: PurchaseResult;
}

export class OutageShop implements AsyncDisposable {
  readonly stack: SaleStack;
  readonly #relays: Readonly<Record<Part, SilentRelay>>;
  /** By recipient. */
  readonly #tickets: ReadonlyMap<string, unknown>;
  readonly #resources: AsyncDisposableStack;

  private constructor(
    stack: SaleStack,
    relays: Readonly<Record<Part, SilentRelay>>,
    tickets: ReadonlyMap<string, unknown>,
    resources: AsyncDisposableStack,
  ) {
    this.stack = stack;
    this.#relays = relays;
    this.#tickets = tickets;
    this.#resources = resources;
  }

  static async start(settings: 'default' | 'shortened'): Promise<OutageShop> {
    await using resources = new AsyncDisposableStack();
    const mail = resources.use(await startMailServer());
    const relayTo = async (port: number): Promise<SilentRelay> => resources.use(await SilentRelay.listen(port));
    const relays = {
      postgres: await relayTo(await freePort()),
      redis: await relayTo(await freePort()),
      broker: await relayTo(await freePort()),
      provider: await relayTo(await freePort()),
      mail: await relayTo(Number(new URL(mail.variables.SMTP_URL).port)),
    };
    const at = (part: Part): string => `127.0.0.1:${relays[part].port}`;
    const storePassword = 'behind-the-relays';
    const stack = await SaleStack.start({
      storePassword,
      ports: {
        postgres: relays.postgres.targetPort,
        redis: relays.redis.targetPort,
        brokers: [relays.broker.targetPort],
        paymentSimulator: relays.provider.targetPort,
      },
      brokerProperties: { 'advertised.listeners': `PLAINTEXT://${at('broker')}` },
      paymentSimulator: {},
      appEnvironment: {
        ...(settings === 'default' && DEFAULT_SETTINGS),
        ...mail.variables,
        DATABASE_URL: `postgres://seatlog:${storePassword}@${at('postgres')}/seatlog`,
        REDIS_URL: `redis://:${storePassword}@${at('redis')}`,
        BROKERS: at('broker'),
        PAYMENT_SIMULATOR_URL: `http://${at('provider')}`,
        SMTP_URL: `smtp://${at('mail')}`,
      },
    });
    return new OutageShop(resources.use(stack), relays, mail.state.tickets, resources.move());
  }

  /**
   * Sells a new event through the outage, to two new buyers per second. The shop is whole when the last buyer who came
   * during the outage and the first one after it have a final response, as have all before them, and their orders are
   * decided, captured and mailed.
   */
  async endure({ parts, fault, durationMs }: Outage): Promise<Recovery> {
    const rows = Math.ceil((durationMs + 2 * MAX_RECOVERY_MS) / ARRIVAL_INTERVAL_MS / SEATS_PER_ROW);
    const eventId = await this.stack.putOnSale([{ name: 'A', rows, seatsPerRow: SEATS_PER_ROW, price: 4500 }]);
    // The mails of a test event would stay in the mailbox.
    await this.stack.rows('UPDATE events SET test = false, revision = revision + 1 WHERE id = $1', [eventId]);
    await using resources = new AsyncDisposableStack();
    const api = new BookingApi(this.stack.endpoints.bookingApiUrl, CONNECTIONS);
    resources.defer(() => api.destroy());
    const journal = new Journal();
    const buyer = new Buyer(api, journal, { patienceMs: durationMs + MAX_RECOVERY_MS, retryDelayMs: () => RETRY_MS });
    const visitors: Visitor[] = [];
    const arrive = (): void => void visitors.push(visit(buyer, eventId, visitors.length));
    const arrivals = resources.adopt(setInterval(arrive, ARRIVAL_INTERVAL_MS), clearInterval);

    await this.#untilWhole(eventId, visitors, 4);
    for (const part of parts) this.#relays[part].fail(fault);
    await sleep(durationMs);
    for (const part of parts) this.#relays[part].recover();
    const endedAt = performance.now();
    await this.#untilWhole(eventId, visitors, visitors.length + 1);
    const recoveryMs = performance.now() - endedAt;

    clearInterval(arrivals);
    await this.#untilWhole(eventId, visitors, visitors.length);
    const { violations } = await this.stack.auditWhenIdle(journal.entries);
    const failures = [
      ...visitors.filter(({ email }) => !this.#tickets.has(email)).map(({ result }) => result),
      ...violations,
    ];
    return { recoveryMs, failures: failures.map((failure) => JSON.stringify(failure)) };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }

  /** Waits for the first `count` visitors. A ticket is mailed only after its capture. */
  async #untilWhole(eventId: string, visitors: readonly Visitor[], count: number): Promise<void> {
    const isWhole = async (): Promise<boolean> => {
      const rejected = await this.stack.rows(`SELECT id FROM orders WHERE event_id = $1 AND status = 'REJECTED'`, [
        eventId,
      ]);
      const hasEnded = ({ email, result }: Visitor): boolean =>
        result?.type === 'accepted'
          ? this.#tickets.has(email) || rejected.some(({ id }) => id === result.order.orderId)
          : result !== undefined;
      return visitors.length >= count && visitors.slice(0, count).every(hasEnded);
    };
    await until(`the tickets of ${count} buyers`, isWhole, { timeoutMs: MAX_RECOVERY_MS, intervalMs: 250 });
  }
}

function visit(buyer: Buyer, eventId: string, index: number): Visitor {
  const userId = `${eventId}-${index}`;
  const visitor: Visitor = { email: `${userId}@example.org` };
  const seatIds = [`${eventId}:A-${Math.floor(index / SEATS_PER_ROW) + 1}-${(index % SEATS_PER_ROW) + 1}`];
  buyer.reserve({ userId, eventId, idempotencyKey: 'key', seatIds, card: 'good', email: visitor.email }).then(
    (result) => (visitor.result = result),
    (error: unknown) => (visitor.result = { type: 'gave-up', reason: String(error) }),
  );
  return visitor;
}
