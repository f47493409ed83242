export { openGatedDatabase } from './connection/schema-gate.ts';
export { DATABASE, DatabaseModule } from './database.module.ts';
export { DiskWatch } from './health/disk-watch.ts';
export { SecretWatch } from './health/secret-watch.ts';
export { addFailingItemsGauge, StallReports } from './health/stuck-work-reports.ts';
