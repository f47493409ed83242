import { useVirtualTime } from '@seatlog/local-stack/testing';
import { createLogger } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { expect, it, vi } from 'vitest';
import { sampleEvent } from '../testing/samples.ts';
import { RetentionService } from './retention.service.ts';

const { pass } = useVirtualTime();

it('E15: erases each hour, after the latest of the end, the sale and the refunds, and retries after a minute', async () => {
  const [over, later] = [new Date(Date.now() - 1000), new Date(Date.now() - 999)];
  const events = ['none', 'endsAt', 'saleEndsAt', 'refundableUntil'].map((eventId) => {
    return sampleEvent({ eventId, endsAt: over, saleEndsAt: over, refundableUntil: over, [eventId]: later });
  });
  const due = ['a', 'b'];
  const contacts = { findOrdersOfEvents: vi.fn(async () => due.slice(0, 1)), erase: async () => void due.shift() };
  const logger = createLogger({ service: 'test', level: 'silent' });
  const service = new RetentionService(
    { readEvents: async () => events, readAgreedTime: async () => Date.now() },
    contacts,
    { pruneInbox: async () => 0 },
    new Shutdown(logger),
    { ERASE_CONTACTS_AFTER_MS: 1000 },
    logger,
  );
  service.onApplicationBootstrap();
  await pass(3_599_999);
  expect([due, contacts.findOrdersOfEvents.mock.lastCall]).toEqual([[], [['none'], expect.any(Number)]]);
  contacts.findOrdersOfEvents.mockClear().mockRejectedValueOnce(new Error('down'));
  await pass(60_001);
  await service.onApplicationShutdown();
  await pass(3_600_000);
  expect(contacts.findOrdersOfEvents).toHaveBeenCalledTimes(2);
});

it('prunes the inbox of the refunds until no message is older than a week', async () => {
  const pruneInbox = vi.fn(async () => 0).mockResolvedValueOnce(1);
  const logger = createLogger({ service: 'test', level: 'silent' });
  const service = new RetentionService(
    { readEvents: async () => [], readAgreedTime: async () => Date.now() - 1000 },
    { findOrdersOfEvents: async () => [], erase: async () => {} },
    { pruneInbox },
    new Shutdown(logger),
    {},
    logger,
  );
  const call = ['refund-notifier', new Date(Date.now() - 1000 - 7 * 86_400_000), expect.any(Number)];
  service.onApplicationBootstrap();
  await pass(1000);
  await service.onApplicationShutdown();
  expect(pruneInbox.mock.calls).toEqual([call, call]);
});
