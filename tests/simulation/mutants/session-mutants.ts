import type { Mutant } from './mutants.ts';

const REPLICATION = 'libs/broker/replication/src';
const CACHED_PARTITION = `${REPLICATION}/sessions/cached-partition.ts`;

const mutants: readonly Mutant[] = [
  {
    id: 'quiet-follower-lags',
    rule: 'R32: the requests of a session keep the follower of a quiet partition in sync',
    file: CACHED_PARTITION,
    find: 'this.#isQuiet = true;',
    replace: '',
  },
  {
    id: 'quiet-follower-never-lags',
    rule: 'R32: a follower whose session has no requests leaves the ISR',
    file: CACHED_PARTITION,
    find: '? this.#session.lastFetchTimeMs :',
    replace: '? Infinity :',
  },
  {
    id: 'quiet-outside-isr',
    rule: 'R32: a follower joins the ISR of a quiet partition',
    file: `${REPLICATION}/leader/partition-leader.ts`,
    find: 'if (!this.#isr.committed.includes(replicaId)) return false;',
    replace: '',
  },
  {
    id: 'omit-new-offsets',
    rule: 'R31: a new high watermark is a change',
    file: CACHED_PARTITION,
    find: 'return hasNewOffsets;',
    replace: 'return this.#session.epoch === 0;',
  },
  {
    id: 'ignore-log-start',
    rule: 'R31: a new log start is a change',
    file: `${REPLICATION}/partition-replica.ts`,
    find: "if (type === 'log-start-raised') effects.push(wakeFetches('all'));",
    replace: '',
  },
  {
    id: 'forget-records-that-did-not-fit',
    rule: 'R31: records that did not fit are in a later response',
    file: CACHED_PARTITION,
    find: 'return this.requested.fetchOffset >= (',
    replace: 'return Infinity >= (',
  },
  {
    id: 'continue-after-lost-response',
    rule: 'R31: a lost response ends the session',
    file: `${REPLICATION}/follower/replica-fetcher.ts`,
    find: 'this.#session.restart();\n    effects.push(',
    replace: 'effects.push(',
  },
  {
    id: 'seek-unknown-to-session',
    rule: 'R31: a seek changes the position in the session',
    file: 'libs/kafka/client/src/consumer/fetching/partition-reader.ts',
    find: 'this.channel?.release(this);',
    replace: '',
  },
  {
    id: 'evict-session-in-use',
    rule: 'R33, KAFKA-9137: a consumer evicts no session that is in use',
    file: `${REPLICATION}/sessions/fetch-session-cache.ts`,
    find: '!session.isFetching && nowMs - session.lastFetchTimeMs > ABANDONED_AFTER_MS',
    replace: 'session.params.replicaId === CONSUMER',
  },
];

export const sessionMutants: readonly Mutant[] = mutants.map((mutant) => ({ ...mutant, simulation: 'operations' }));
