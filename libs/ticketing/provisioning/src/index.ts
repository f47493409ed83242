/**
 * Prepares a shop: migrates its database, creates its topics, and creates or changes its events. No order needs this code.
 *
 * ```ts
 * await migrate(databaseUrl);
 * await createTicketingTopics(brokers, 3);
 * await applyAtStart(databaseUrl, readEventFiles(['events']), { warn });
 * ```
 */
export { applyAtStart } from './events/apply-at-start.ts';
export { applyEventDefinitions, type ApplyProgress } from './events/apply-event-definitions.ts';
export { describeDifference, type Difference } from './events/differences.ts';
export { summarizeEvent } from './events/event-changes.ts';
export { demoEvent, putEventsOnSale, putOnSale } from './events/put-on-sale.ts';
export { type EventToSeed, type SectionToSeed, seedEvent } from './events/seed-event.ts';
export { refuseExistingShop } from './existing-shop.ts';
export { findLostDatabase } from './lost-database.ts';
export { concurrentIndexesOf } from './migrating/concurrent-indexes.ts';
export { migrate, type MigrationPlan, planMigrations, sqlToFinish } from './migrating/migrate.ts';
export { END_WITH_CLIENT, type MigrationSession, openMigrationSession } from './migrating/migration-session.ts';
export { sqlInRestore } from './migrating/migration-sql.ts';
export { type ProvisioningActivity, readProvisioning } from './read-provisioning.ts';
export { createTicketingTopics, DEFAULT_PARTITIONS, ticketingTopics } from './topics/ticketing-topics.ts';
