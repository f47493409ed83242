/** The mail services with a real database, Redis and mail server. A test plays the consumer and the settlement. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { callbackify } from 'node:util';
import { type PaymentEvent, paymentEvents, type PlacedOrder } from '@seatlog/booking';
import { ContactRepository, MailRepository, TicketRepository } from '@seatlog/booking-database';
import { created, databaseFixture, type DatabaseFixture, orderOf, until } from '@seatlog/booking-database/testing';
import type { ConsumerPositions } from '@seatlog/recovery';
import { positionWith } from '@seatlog/recovery/testing';
import { connectRedis, LinkRequests, MailCounts, PendingContacts, type RedisClient } from '@seatlog/seat-lock';
import { createLogger, Registry } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { testRedis } from '@seatlog/test-services';
import PostalMime, { type Email } from 'postal-mime';
import { SMTPServer } from 'smtp-server';
import { afterAll, beforeAll, beforeEach } from 'vitest';
import { paymentEventFields, recordsOf, unusedClient } from '../../testing/samples.ts';
import { mailSchema } from '../configuration.ts';
import { LinkRequestsService } from '../link-requests.service.ts';
import { MailDeliveryService } from '../mail-delivery.service.ts';
import { MailRedis } from '../mail-redis.service.ts';
import { MailService } from '../mail.service.ts';

export const TOKEN_SECRET = 'a secret of thirty-two characters';
const EVENT_NAME = '<script>Jazz</script>; "Soul", & more\r\nBcc: x@example.org\r\nEND:VEVENT';
let resources: AsyncDisposableStack;
export const received: Email[] = [];
export const log: string[] = [];
/** Reply codes of the server, by recipient or sender. */
export const refusals = new Map<string, number>();
/** The server has the mails of these recipients, but delays its response. */
export const delays = new Map<string, Promise<void>>();
export let stored: DatabaseFixture;
export let redis: RedisClient;
let pending: PendingContacts;
export let counts: MailCounts;
export let mails: MailRepository;
export let linkRequests: LinkRequests;
export let links: LinkRequestsService;
let service: MailService;
let nextSeat = 1;
export const secret = { isShared: async () => true };

async function receive(stream: NodeJS.ReadableStream): Promise<void> {
  const mail = await PostalMime.parse(await buffer(stream));
  received.push(mail);
  await delays.get(mail.to?.[0]?.address ?? '');
}

async function startServer(): Promise<string> {
  const check = ({ address }: { address: string }, _: unknown, done: (error?: Error) => void) =>
    done(
      refusals.has(address)
        ? Object.assign(new Error(`no ${address}`), { responseCode: refusals.get(address) })
        : undefined,
    );
  const server = new SMTPServer({
    disabledCommands: ['STARTTLS', 'AUTH'],
    disableReverseLookup: true,
    closeTimeout: 1,
    // Like Google's relay, it refuses a client that does not greet with a domain.
    onMailFrom: (from, session, done) =>
      session.hostNameAppearsAs === 'example.org' ? check(from, session, done) : done(new Error('wrong greeting')),
    onRcptTo: check,
    onData: (stream, _, done) => callbackify(receive)(stream, done),
  });
  const socket = server.listen(0, '127.0.0.1');
  await once(socket, 'listening');
  resources.defer(() => new Promise((resolve) => server.close(resolve)));
  return `smtp://127.0.0.1:${(socket.address() as AddressInfo).port}`;
}

async function start(smtpUrl?: string): Promise<void> {
  // The test files of a worker share this module.
  resources = new AsyncDisposableStack();
  nextSeat = 1;
  log.length = 0;
  delays.clear();
  stored = resources.use(await databaseFixture());
  const { redisUrl } = resources.adopt(await testRedis(), (services) => services.stop());
  redis = await connectRedis({ url: redisUrl, clientName: 'test', commandTimeoutMs: 60_000 });
  pending = new PendingContacts(resources.adopt(redis, () => redis.disconnect()));
  counts = new MailCounts(redis);
  linkRequests = new LinkRequests(redis);
  const configuration = mailSchema.parse({
    MAX_MAILS_PER_ADDRESS: '2',
    REDIS_URL: redisUrl,
    TOKEN_SECRET,
    SHOP_URL: 'https://shop.example',
    SMTP_URL: smtpUrl ?? (await startServer()),
    MAIL_FROM: 'Blue Room <tickets@example.org>',
  });
  const logger = createLogger({
    service: 'test',
    level: 'debug',
    destination: { write: (line: string) => void log.push(line) },
  });
  mails = new MailRepository(stored.database);
  const tickets = new TicketRepository(stored.database);
  const mailRedis = new MailRedis(configuration);
  const workers = { isCurrent: async () => true };
  const delivery = new MailDeliveryService(
    mails,
    tickets,
    workers,
    secret,
    mailRedis,
    new Shutdown(logger),
    new Registry(),
    configuration,
    logger,
  );
  const repositories = { contacts: new ContactRepository(stored.database), mails };
  const positions: ConsumerPositions = { create: () => positionWith((work) => work(repositories)) };
  service = new MailService(positions, resources.use(unusedClient()), mailRedis, delivery);
  links = new LinkRequestsService(repositories.contacts, mails, mailRedis, delivery, configuration, logger);
  delivery.onApplicationBootstrap();
  // Saves the poll interval after each change that a test makes in the database.
  resources.adopt(
    setInterval(() => delivery.wake(), 50),
    clearInterval,
  );
  resources.defer(() => mailRedis.onApplicationShutdown());
  resources.defer(() => delivery.beforeApplicationShutdown());
  resources.defer(() => delivery.onModuleDestroy());
}

/** `startOwnServer` returns the URL of a mail server that replaces the fixture's. */
export function useMailFixture(startOwnServer?: () => Promise<string>): void {
  beforeAll(async () => start(await startOwnServer?.()));
  afterAll(() => resources.disposeAsync());
  beforeEach(async () => {
    received.length = 0;
    refusals.clear();
    // In every test, because an attempt can still be in flight when its own test ends.
    refusals.set('bad@example.org', 452);
    await changeEvent({ test: false, name: EVENT_NAME, time_zone: 'Europe/Berlin' });
  });
}

export const changeEvent = (values: object) => stored.database.updateTable('events').set(values).execute();
export const consume = (...events: readonly PaymentEvent[]) =>
  service.requestMails(recordsOf(paymentEvents, events), { signal: new AbortController().signal });
export const statusesOf = async ({ orderId }: PlacedOrder) =>
  (await mails.ofOrder(orderId)).map(({ status }) => status).join();
export const hasStatus = (order: PlacedOrder, statuses: string) =>
  until(async () => (await statusesOf(order)) === statuses);
export const hasError = ({ orderId }: PlacedOrder) =>
  until(async () => Boolean((await mails.ofOrder(orderId))[0]?.error));

/** Has the database confirm an order of two seats, whose contact waits in Redis. */
export async function place(email: string | null, name = 'Anna Müller', isFree = false) {
  const priced = orderOf(`user-${nextSeat}`, 1, nextSeat++, nextSeat++);
  const order = isFree ? { ...priced, seats: priced.seats.map((seat) => ({ ...seat, amount: 0 })) } : priced;
  await pending.put(order.orderId, { name, email });
  await stored.apply(...created(order));
  return { order, record: { ...paymentEventFields(order), type: 'CaptureRequested' } as const };
}

export async function capture({ orderId, eventId, userId, currency }: PlacedOrder): Promise<void> {
  const payment = { order_id: orderId, reference: `pay-${userId}`, event_id: eventId, amount: 9000, currency };
  await stored.database
    .insertInto('payments')
    .values({ ...payment, status: 'CAPTURED', due_at: null })
    .execute();
}

export async function bookFree(email: string, address?: string) {
  const placed = await place(email, undefined, true);
  if (address !== undefined) await counts.saveAddress(placed.order.orderId, address);
  await consume(placed.record);
  return placed;
}

export async function buy(email: string | null, name?: string, address?: string) {
  const placed = await place(email, name);
  if (address !== undefined) await counts.saveAddress(placed.order.orderId, address);
  await capture(placed.order);
  await consume(placed.record);
  return placed;
}
