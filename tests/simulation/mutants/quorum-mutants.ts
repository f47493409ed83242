import type { Mutant } from './mutants.ts';

const VOTES = 'libs/broker/metadata-quorum/src/raft/vote-rules.ts';
const LEADERSHIP = 'libs/broker/metadata-quorum/src/raft/leader-state.ts';
const MEMBERS = 'libs/broker/metadata-quorum/src/raft/quorum-members.ts';
const POSITION = 'libs/broker/metadata-quorum/src/raft/log-position.ts';

export const quorumMutants: readonly Mutant[] = [
  {
    id: 'vote-for-shorter-log',
    rule: 'Raft: only a candidate with all committed records gets votes',
    file: POSITION,
    find: 'return other.epoch > own.epoch || (other.epoch === own.epoch && other.offset >= own.offset);',
    replace: 'return other.offset >= 0 || own.offset >= 0;',
    test: 'do not elect a controller that lacks committed records',
  },
  {
    id: 'two-votes-per-epoch',
    rule: 'Raft: a voter votes once per epoch',
    file: VOTES,
    find: 'if (votedId !== -1) return votedId === candidateId;\n  return !knowsLeader && isUpToDate;',
    replace: 'return isUpToDate;',
  },
  {
    id: 'unpersisted-epoch',
    rule: 'Raft: a voter persists its epoch and vote before other nodes learn them',
    file: 'libs/broker/metadata-quorum/src/raft/quorum-state.ts',
    find: "this.#context.emit({ type: 'persist-state', state });",
    replace: '',
  },
  {
    id: 'commit-earlier-epochs',
    rule: 'Raft: a leader commits earlier records only together with one of its own epoch',
    file: LEADERSHIP,
    find: 'if (end <= this.#startOffset || !this.#highWatermark.advanceTo(end)) return false;',
    replace: 'if (end < 0 || !this.#highWatermark.advanceTo(end)) return false;',
  },
  {
    id: 'commit-before-sync',
    rule: 'F26: only synced records are committed',
    file: MEMBERS,
    find: 'const descending = [this.#context.log.logEndOffset, ...ends]',
    replace: 'const descending = [this.#context.log.nextAppendOffset, ...ends]',
  },
  {
    id: 'commit-by-minority',
    rule: 'Raft: a majority of the voters has every committed record',
    file: MEMBERS,
    find: 'return descending[this.#context.majority - 1] ?? -1;',
    replace: 'return descending[Math.max(0, this.#context.majority - 2)] ?? -1;',
  },
  {
    id: 'ignore-diverging-voters',
    rule: 'Raft: the log of a follower is compared with the log of its leader by epoch',
    file: POSITION,
    find: 'if (end.epoch === epoch && offset <= end.endOffset) return valid;',
    replace: 'if (end.epoch <= epoch) return valid;',
    test: 'truncate what a dead leader had not committed when it returns',
  },
];
