/** The audit of a sale: `collectFacts` reads the stores, and `audit` is a pure function of the facts. */
export { audit, type AuditReport, countViolations } from './audit.ts';
export { auditShop } from './audit-shop.ts';
export { checkAcceptance } from './checks/acceptance.ts';
export { judgePayment } from './checks/money.ts';
export { checkRedis } from './checks/redis.ts';
export { collectFacts } from './collect/collect-facts.ts';
export { collectDatabase } from './collect/database-facts.ts';
export { collectWhenIdle, waitUntilIdle } from './collect/idle.ts';
export { collectLocks } from './collect/lock-facts.ts';
export { collectLog } from './collect/log-facts.ts';
export type { AuditFacts } from './facts.ts';
export { Journal, type JournalEntry, type ReservationOutcome } from './journal.ts';
export { readJournal } from './read-journal.ts';
export { type Rule, rules, type Violation } from './violation.ts';
