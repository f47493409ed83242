/** Helpers for tests of a node in another project. */
export { WireClient } from './testing/wire-client.ts';
