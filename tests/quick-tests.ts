/**
 * Selects the files of `npm test` and `npm run check`. `npm run test:rest` runs whatever `npm test` has not run: all other
 * files, and the tests with the tag `long`.
 */

/** The only system tests in `npm test`. They prove the central claims. */
export const CENTRAL_SYSTEM_TESTS: readonly string[] = [
  // Buyers get their tickets, and competing buyers get a seat once, while servers are killed.
  'tests/sale/faults/crash-points.test.ts',
  // Orders and the outbox survive crashes of the worker and the relay, and the database decides if Redis loses its locks.
  'tests/sale/faults/ticketing-faults.test.ts',
  // With acks=all, a killed leader neither loses nor duplicates a record.
  'tests/broker/idempotent-retry.test.ts',
  'tests/simulation/scenarios.test.ts',
  // Other Kafka clients work, and the broker responds as Apache Kafka does.
  'tests/compatibility/javascript-clients.test.ts',
  'tests/compatibility/transcripts.test.ts',
];

/** Files of unit tests that take several seconds. If only a few tests of a file are slow, tag those instead. */
export const SLOW_UNIT_TESTS: readonly string[] = [
  'apps/broker/src/main.test.ts',
  'apps/cli/src/sale/backup/backup-commands.test.ts',
  'apps/cli/src/sale/load-target.test.ts',
  'apps/cli/src/seatlog.test.ts',
  'apps/event-statistics/src/recount.service.test.ts',
  'apps/reservation-worker/src/behind-the-log.test.ts',
  'apps/reservation-worker/src/restore.property.test.ts',
  'apps/seat-projector/src/seat-projector.test.ts',
  'libs/kafka/nest/src/readme.test.ts',
  'libs/kafka/testkit/src/readme.test.ts',
  'libs/platform/local-stack/src/exit-guard.test.ts',
  'libs/platform/local-stack/src/postgres/start-postgres.test.ts',
  'libs/platform/local-stack/src/redis/redis-program.test.ts',
  'libs/platform/local-stack/src/start-broker.test.ts',
  'libs/testing/test-services/src/service-host.test.ts',
  'libs/ticketing/booking-database/src/failover-watch.test.ts',
  'libs/ticketing/booking/src/waiting-room/pace.test.ts',
  'libs/ticketing/stack/src/start-stack.test.ts',
  'load-tests/engine/runner/run-lab.test.ts',
  'load-tests/engine/runner/take-turns.test.ts',
  'load-tests/planner/capacity.test.ts',
  'load-tests/server/serve-lab.test.ts',
  'tests/repository/browser-support.test.ts',
  'tests/repository/compose.test.ts',
  'tests/repository/generator.test.ts',
  'tests/repository/toolchain.test.ts',
];
