import type { Mutant } from './mutants.ts';

const SERVER = 'libs/broker/server/src';
const CONTROLLER = `${SERVER}/controller/active-controller-service.ts`;
const LISTENER_WATCH = `${SERVER}/network/listener-watch.ts`;
const PROCESS_WATCH = `${SERVER}/network/process-watch.ts`;

export const crashMutants: readonly Mutant[] = [
  {
    id: 'fence-on-closed-connections',
    rule: 'R14: closed connections do not prove a crash',
    file: LISTENER_WATCH,
    find: "outcomes.includes('accepted') || outcomes.includes('failed')",
    replace: "outcomes.includes('failed')",
  },
  {
    id: 'fence-despite-heartbeat-connection',
    rule: 'R14: a broker whose heartbeats have a connection has not crashed',
    file: PROCESS_WATCH,
    find: "this.#isConnected ? null : 'crashed'",
    replace: "'crashed'",
  },
  {
    id: 'fence-controller-behind-proxy',
    rule: 'R14: a former controller that still has a connection has not crashed',
    file: CONTROLLER,
    find: "failure === 'crashed' && this.#leaderConnections.get(brokerId)?.() === true ? null : failure",
    replace: 'failure',
  },
  {
    id: 'fence-all-behind-proxies',
    rule: 'R14: nodes that all seem to crash together get a second to return',
    file: LISTENER_WATCH,
    find: 'otherNodes.areAllDisconnected ? PROXY_RESTART_MS : 0',
    replace: '0',
  },
  {
    id: 'unfence-on-late-heartbeat',
    rule: 'F20: a late heartbeat does not unfence a broker whose process has ended',
    file: CONTROLLER,
    find: 'watch?.isPresumedDead === true || ',
    replace: '',
  },
  {
    id: 'ignore-lost-machines',
    rule: 'F20: a broker whose machine is lost is replaced within three seconds',
    file: `${SERVER}/network/listener-probe.ts`,
    find: 'keepAlive: true',
    replace: 'keepAlive: false',
  },
  {
    id: 'fence-while-cut-off',
    rule: 'R14: a controller that is cut off fences nobody as unreachable',
    file: LISTENER_WATCH,
    find: "if (isMajorityReached) return this.#conclude('silent');",
    replace: "if (this.#hasTimedOut) return this.#conclude('silent');",
  },
  {
    id: 'remove-despite-heartbeats',
    rule: 'F76: a member whose heartbeats arrive stays, although its port is silent',
    file: PROCESS_WATCH,
    find: "state === 'silent' && isOverdue",
    replace: "state === 'silent'",
    test: 'stays while its heartbeats arrive, although a firewall drops all packets',
  },
  {
    id: 'forget-watched-members',
    rule: 'F76: the next coordinator takes over the watch of a member',
    file: `${SERVER}/groups/group-partition.ts`,
    find: 'this.#watchMember(effect.member);',
    replace: '',
    test: 'is removed by the next coordinator if both have crashed',
  },
  {
    id: 'split-votes-after-silence',
    rule: 'F20: of two voters that time out together, one withdraws',
    file: 'libs/broker/metadata-quorum/src/raft/request-handler.ts',
    find: 'election.withdraw();',
    replace: 'return;',
    test: 'leave the election to the lowest id',
  },
];
