/** Facts of a small sale, and single checks, for tests. */
export { checkRejections } from './checks/rejections.ts';
export { collectDatabase } from './collect/database-facts.ts';
export { factsOf } from './testing/sale.ts';
