/** Facts of a small sale, for tests. */
export { factsOf } from './testing/sale.ts';
