// @module-tag long
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { promisify } from 'node:util';
import { Test } from '@nestjs/testing';
import { reservationEvents, simulatedPayments } from '@seatlog/booking';
import { OrderRepository } from '@seatlog/booking-database';
import { databaseFixture, EVENT, seat } from '@seatlog/booking-database/testing';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { repositoryRoot } from '@seatlog/local-stack';
import { createLogger } from '@seatlog/service';
import { OperationsModule, Shutdown } from '@seatlog/service/nest';
import { testRedis } from '@seatlog/test-services';
import { expect, it, onTestFinished } from 'vitest';

const SOURCES = join(repositoryRoot, 'apps/booking-api/src');

/** Copies what the first column of "What to copy" links in this application, and compiles it with the type checker. */
async function buildCopy(): Promise<string> {
  const docs = join(repositoryRoot, 'docs');
  const [, section = ''] = readFileSync(join(docs, 'checkout.md'), 'utf8').split('## What to copy');
  const linked = Array.from(section.matchAll(/^\| \[[^\]]+\]\(([^)]+)\)/gm), ([, link = '']) => join(docs, link));
  // Inside the repository, so that the copy finds the packages.
  mkdirSync(join(repositoryRoot, '.cache'), { recursive: true });
  const folder = mkdtempSync(join(repositoryRoot, '.cache/what-to-copy-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const path of linked.filter((each) => each.startsWith(SOURCES))) {
    const filter = (file: string) => !file.endsWith('.test.ts');
    cpSync(path, join(folder, 'src', relative(SOURCES, path)), { recursive: true, filter });
  }
  const compilerOptions = { rootDir: 'src', outDir: 'out' };
  const project = { extends: '../../tsconfig.base.json', compilerOptions, include: ['src'] };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(project));
  const compiled = promisify(execFile)(join(repositoryRoot, 'node_modules/.bin/tsc'), [
    '-p',
    folder,
    '--singleThreaded',
  ]);
  expect((await compiled.catch((error: { stdout: string }) => error)).stdout).toBe('');
  return join(folder, 'out');
}

it('T1: the files of "What to copy" compile without the others, and sell a seat once', async () => {
  const built = await buildCopy();
  const { SmallestShopModule } = await import(join(built, 'testing/smallest-shop.module.js'));
  const { CheckoutService } = await import(join(built, 'checkout/checkout.service.js'));
  const { StepTimer } = await import(join(built, 'checkout/step-timer.js'));

  await using resources = new AsyncDisposableStack();
  const stored = resources.use(await databaseFixture());
  const future = new Date('2999-01-01');
  await stored.database.updateTable('events').set({ starts_at: future, sale_ends_at: future }).execute();
  const { redisUrl } = resources.adopt(await testRedis(), (services) => services.stop());
  const topics = [reservationEvents, simulatedPayments].map(({ name }) => ({ name }));
  const { clientOptions } = resources.use(await createTestCluster({ topics, listen: true }));
  const configuration = {
    BROKERS: String(clientOptions.brokers),
    DATABASE_URL: stored.url,
    REDIS_URL: redisUrl,
    SEAT_LOCK_TTL_MS: 120_000,
    TOKEN_SECRET: 'a secret of thirty-two characters',
    PARTITION_KEY: 'seat',
    PRODUCER_ACKS: 'all',
    PAYMENT_TIMEOUT_MS: 60_000,
    PUBLISH_TIMEOUT_MS: 60_000,
  };
  const logger = createLogger({ service: 'shop', level: 'silent' });
  const operations = OperationsModule.forRoot({ name: 'shop', configuration, logger, shutdown: new Shutdown(logger) });
  const shop = await Test.createTestingModule({ imports: [operations, SmallestShopModule] }).compile();
  resources.adopt(await shop.init(), () => shop.close());

  const order = (buyer: string): Promise<{ body: string }> =>
    shop.get(CheckoutService).placeOrder({
      userId: buyer,
      sessionId: buyer.padEnd(22, 'A'),
      eventId: EVENT,
      idempotencyKey: 'key',
      seats: [seat(1)],
      payment: { method: 'card', cardToken: 'tok_ok' },
      timer: new StepTimer(),
    });
  const { orderId } = JSON.parse((await order('ann')).body);
  await expect(order('bob')).rejects.toMatchObject({ code: 'SEAT_TAKEN' });

  const consumer = resources.use(createClient(clientOptions)).consumer({ autoOffsetReset: 'earliest' });
  consumer.assign([{ topic: reservationEvents.name, partition: 0 }]);
  for await (const { records } of consumer.batches()) {
    await stored.apply(...records.map(({ value }) => reservationEvents.value.decode(value)));
    break;
  }
  expect(await new OrderRepository(stored.database).readOrder(orderId)).toMatchObject({ status: 'CONFIRMED' });
});
