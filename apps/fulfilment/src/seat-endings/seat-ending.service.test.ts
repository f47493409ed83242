import { refundEvents, type RefundRequested } from '@seatlog/booking';
import { ConsoleLogger } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { type CancellationRepository, type DeadLetterRepository, LogLossRepository } from '@seatlog/booking-database';
import { createClient } from '@seatlog/kafka-client';
import { KafkaModule } from '@seatlog/kafka-nest';
import { createTestCluster, type TestCluster } from '@seatlog/kafka-testkit';
import { StoredPositions } from '@seatlog/recovery';
import { positionWith } from '@seatlog/recovery/testing';
import { createLogger, Registry } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { expect, it, vi } from 'vitest';
import { SeatEndingMetrics } from './seat-ending-metrics.ts';
import { MissingEndingsService } from './missing-endings.service.ts';
import { SeatEndingService } from './seat-ending.service.ts';

const logger = createLogger({ service: 'test', level: 'silent' });
const idOf = (number: number) => `00000000-0000-4000-8000-00000000000${number}`;

function refundOf(number: number): RefundRequested {
  return {
    type: 'RefundRequested',
    version: 1,
    eventId: 'gala',
    epoch: 1,
    refundId: idOf(number),
    reservationId: idOf(number),
    orderId: idOf(0),
    userId: 'ann',
    seatId: 'gala:A-1-1',
    price: { amount: 4500, currency: 'EUR' },
    reason: 'BUYER',
    paymentReference: 'paid',
    occurredAt: 1,
  };
}

async function startFulfilment(
  cluster: TestCluster,
  repository: Partial<CancellationRepository & DeadLetterRepository & LogLossRepository>,
) {
  const position = positionWith((work) => work({ cancellations: repository, deadLetters: repository }));
  const app = await Test.createTestingModule({
    imports: [KafkaModule.forRoot({ client: cluster.clientOptions, consumer: { groupId: 'refund-notifier' } })],
    providers: [
      SeatEndingService,
      MissingEndingsService,
      SeatEndingMetrics,
      Registry,
      { provide: LogLossRepository, useValue: repository },
      { provide: StoredPositions, useValue: { create: () => position } },
      { provide: CONFIGURATION, useValue: { PARTITION_KEY: 'seat' } },
      { provide: LOGGER, useValue: logger },
    ],
  })
    .setLogger(new ConsoleLogger({ logLevels: [] }))
    .compile();
  return app.init();
}

it('T14: has a refund requested again whose record was deleted before it was read', async () => {
  await using cluster = await createTestCluster({ topics: [{ name: refundEvents.name, partitions: 2 }] });
  await using client = createClient(cluster.clientOptions);
  const producer = client.producer();
  const request = () => producer.send({ topic: refundEvents, partition: 0, key: 'gala:A-1-1', value: refundOf(1) });
  await request();
  await client.admin().deleteRecords([{ topic: refundEvents.name, partition: 0, offset: 1 }]);
  const recorded: string[] = [];
  let failures = 1;
  using warn = vi.spyOn(logger, 'warn');
  const app = await startFulfilment(cluster, {
    async requestMissingRefunds() {
      failures -= 1;
      if (failures >= 0) throw new Error('connection refused');
      await request();
      return 1;
    },
    async recordRefunds(_inbox: string, refunds: readonly RefundRequested[]) {
      recorded.push(...refunds.map(({ refundId }) => refundId));
      return { recorded, duplicates: 0 };
    },
  });
  try {
    await expect.poll(() => recorded).toEqual([idOf(1)]);
    await expect.poll(() => warn).toHaveBeenCalledWith({ refunds: 1 }, expect.any(String));
  } finally {
    await app.close();
  }
});

it('T6, T7: records one notice per refund, and parks requests that cannot be processed', async () => {
  await using cluster = await createTestCluster({ topics: [{ name: refundEvents.name }] });
  await using client = createClient(cluster.clientOptions);
  const producer = client.producer();
  const send = (value: string) => producer.send({ topic: refundEvents.name, key: 'gala:A-1-1', value });
  const rejectedByDatabase = 3;
  for (const number of [1, 2, 1, rejectedByDatabase, 4]) await send(JSON.stringify(refundOf(number)));
  await send('{');

  const recorded = new Set<string>();
  const parked = new Map<number, string>();
  let hasFailed = false;
  const repository = {
    requestMissingRefunds: vi.fn(),
    async recordRefunds(_inbox: string, refunds: readonly RefundRequested[]) {
      if (!hasFailed) {
        hasFailed = true;
        throw Object.assign(new Error('connection refused'), { code: 'ECONNREFUSED' });
      }
      const ids = refunds.map(({ refundId }) => refundId);
      if (ids.includes(idOf(rejectedByDatabase))) {
        throw Object.assign(new Error('value out of range'), { code: '22003' });
      }
      const added = [...new Set(ids)].filter((id) => !recorded.has(id));
      for (const id of added) recorded.add(id);
      return { recorded: added, duplicates: ids.length - added.length };
    },
    async parkRecords(failures: Parameters<DeadLetterRepository['parkRecords']>[0]) {
      for (const { record, code } of failures) parked.set(record.offset, code);
    },
  };
  const app = await startFulfilment(cluster, repository);
  try {
    const partitions = [{ topic: refundEvents.name, partition: 0 }];
    const committed = () => client.admin().fetchOffsets('refund-notifier', { partitions });
    await expect.poll(committed).toMatchObject([{ offset: 6 }]);
    expect([...recorded]).toEqual([1, 2, 4].map(idOf));
    expect(Object.fromEntries(parked)).toEqual({ 3: '22003', 5: 'DECODE_FAILED' });
    const metrics = await app.get(Registry).metrics();
    expect(metrics).toContain('seatlog_refund_notices_total 3');
    expect(metrics).toContain('seatlog_refund_duplicates_total 1');
    expect(metrics).toContain('seatlog_refund_parked_total 2');
    expect(repository.requestMissingRefunds).not.toHaveBeenCalled();
  } finally {
    await app.close();
  }
});
