export { DATABASE, DatabaseModule } from './database.module.ts';
export { DiskWatch } from './disk-watch.ts';
export { openGatedDatabase } from './schema-gate.ts';
export { SecretWatch } from './secret-watch.ts';
export { addFailingItemsGauge, StallReports } from './stuck-work-reports.ts';
