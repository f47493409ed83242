/**
 * What an operator runs, and no service loads. `backup/` writes and reads dumps of the shop's tables, `restore/` replaces
 * the tables with a dump, and `recover/` brings the database, the log and Redis into step again.
 */
export { fileIn } from './backup/backup-destination.ts';
export { tablesAmong } from './backup/dump-file.ts';
export { objectsAfter, shopObjects } from './backup/shop-objects.ts';
export { takeBackup } from './backup/take-backup.ts';
export { type RecoverOptions, type RecoverReport, recoverShop } from './recover/recover-shop.ts';
export { countUnrecordedOrders, type Findings, type Stores, type UnknownSale } from './recover/recovery-findings.ts';
export { type Harm, idsOf, missingSecrets, ownerOf, type PlanFacts } from './restore/restore-plan.ts';
export { type PlanNames, type RestoreDialogue, type RestoreOptions, restoreShop } from './restore/restore-shop.ts';
export { readContents, type ShopContents } from './restore/shop-contents.ts';
