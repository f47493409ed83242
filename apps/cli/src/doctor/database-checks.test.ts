import { createClient } from '@seatlog/kafka-client';
import { query } from '@seatlog/local-stack';
import { migrate } from '@seatlog/provisioning';
import { testServices } from '@seatlog/test-services';
import { expect, it, onTestFinished } from 'vitest';
import { withBroker } from '../testing/run-seatlog.ts';

it('doctor fails for a lost database, and warns of a rebuilt one until it is restored', { tags: 'long' }, async () => {
  const { cluster, run } = await withBroker();
  const { databaseUrl, ...services } = await testServices();
  onTestFinished(() => services.stop());
  await using client = createClient(cluster.clientOptions);
  const doctor = () => run('doctor', { env: { BROKERS: cluster.bootstrapServers, DATABASE_URL: databaseUrl } });
  const silent = { code: 0, stdout: expect.not.stringMatching(/names and addresses|cannot compare the database/) };
  expect(await doctor()).toMatchObject(silent);

  await client.admin().createTopics([{ name: 'reservation-events', partitions: 2 }]);
  await client.producer().send({ topic: 'reservation-events', value: 'order', timestamp: Date.now() - 60_000 });
  const saying = (mark: string) =>
    expect.stringMatching(`${mark} .*names and addresses are missing\n.*seatlog restore`);
  expect(await doctor()).toMatchObject({ code: 1, stdout: saying('✗') });

  await migrate(databaseUrl);
  expect(await doctor()).toMatchObject({ code: 0, stdout: saying('!') });

  // A demo skips the records of earlier sales.
  await query(
    databaseUrl,
    "INSERT INTO log_positions (consumer, partition, next_offset) VALUES ('reservations', 0, 1)",
  );
  expect(await doctor()).toMatchObject(silent);
  await query(databaseUrl, 'DELETE FROM log_positions');

  await query(databaseUrl, "UPDATE schema_migrations SET applied_at = now() - interval '1 day'");
  expect(await doctor()).toMatchObject(silent);
});
