import { emailSchema, orderNumberOf } from '@seatlog/booking';
import { type BookingDatabase, ContactRepository, TicketRepository } from '@seatlog/booking-database';
import { CommandError } from '@seatlog/runtime';
import { externalServices } from '@seatlog/ticketing-stack';
import { connectRedis, PendingContacts } from '@seatlog/seat-lock';
import { performanceName } from '@seatlog/seating-plans';
import type { Context } from '../context.ts';
import { counted } from '../counted.ts';
import { table } from '../table.ts';
import { findDemo, withDatabase } from '../shop-database.ts';

const REDIS_TIMEOUT_MS = 10_000;
const ORDER = /^#?([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{8})$/i;

export async function eraseBuyer(context: Context, buyer: string, isDryRun: boolean, data?: string): Promise<void> {
  const order = ORDER.exec(buyer.trim())?.[1];
  const wanted = order ?? emailSchema.safeParse(buyer).data;
  if (!wanted) throw new CommandError(`${buyer} is neither an e-mail address nor the number or id of an order.`);
  const { databaseUrl, redisUrl } = servers(context, data);
  const redis = await connectRedis({ url: redisUrl, clientName: 'seatlog-cli', commandTimeoutMs: REDIS_TIMEOUT_MS });
  try {
    const pending = new PendingContacts(redis);
    const lines = await withDatabase({ databaseUrl }, (database) => erase(database, pending, wanted, isDryRun));
    await context.write(`${lines.join('\n')}\n`);
  } finally {
    redis.disconnect();
  }
}

async function erase(
  database: BookingDatabase,
  pending: PendingContacts,
  wanted: string,
  isDryRun: boolean,
): Promise<string[]> {
  const isEmail = wanted.includes('@');
  const contacts = new ContactRepository(database);

  // Redis first: a contact moves from there to the database, so it is found in at least one of them.
  const waiting = isEmail ? await pending.findByEmail(wanted) : [];
  const orderIds = [...new Set([...waiting, ...(await contacts.findOrders(wanted))])];
  if (orderIds.length === 0) throw new CommandError(`No order matches ${wanted}. Nothing was erased.`);
  if (!isEmail && orderIds.length > 1) {
    throw new CommandError(`Several orders have this number. Choose one of ${orderIds.join(', ')}.`);
  }
  const orders = await new TicketRepository(database).readOrders(orderIds);
  if (!isDryRun) {
    await contacts.eraseForGood(orderIds);
    await pending.delete(orderIds);
  }
  const rows = orderIds.map((orderId) => {
    const { event, name = null, email = null } = orders.find((each) => each.orderId === orderId) ?? {};
    return [orderNumberOf(orderId), event ? performanceName(event) : '(not recorded)', name, email];
  });
  const count = counted(orderIds.length, 'order');
  const summary = `${isDryRun ? 'Would erase' : 'Erased'} the name, the address and the mails of ${count}.`;
  return [...table({ ORDER: 0, EVENT: 0, NAME: 0, EMAIL: 0 }, rows), summary];
}

function servers({ terminal }: Context, data?: string): { readonly databaseUrl: string; readonly redisUrl: string } {
  const { databaseUrl, redisUrl } = externalServices(terminal.env);
  if (data !== undefined || (databaseUrl === undefined && redisUrl === undefined)) return findDemo(data).endpoints;
  if (databaseUrl !== undefined && redisUrl !== undefined) return { databaseUrl, redisUrl };
  throw new CommandError('Set both DATABASE_URL and REDIS_URL, because the contacts of new orders are in Redis.');
}
