import type { NodeReport } from '@seatlog/view-contracts';
import type { QuorumMember } from '../raft/quorum-member.ts';
import type { BrokerServices } from '../requests/services.ts';
import type { BrokerStatus } from './broker-state.ts';

export function nodeReport(services: BrokerServices, member: QuorumMember, status: BrokerStatus): NodeReport {
  const { clock, config, replicas } = services;
  const { values } = config;
  const { nodeId, leader } = member.quorum;
  const [listener] = services.advertisedListeners();
  const toWallClock = (monotonicMs: number): number => Math.round(clock.now() - clock.monotonic() + monotonicMs);
  return {
    nodeId,
    state: stateOf(status),
    address: `${listener?.host}:${listener?.port}`,
    servesRecords: values['seatlog.http.records'],
    controllerId: leader.id < 0 ? null : leader.id,
    controllerEpoch: leader.epoch,
    sessions: Array.from(member.lastContacts, ([brokerId, time]) => ({ brokerId, lastContactAt: toWallClock(time) })),
    sessionTimeoutMs: values['broker.session.timeout.ms'],
    nextLagCheckAt: toWallClock(replicas.nextLagCheckMs),
    lagTimeMaxMs: values['replica.lag.time.max.ms'],
  };
}

function stateOf({ state, fenced }: BrokerStatus): NodeReport['state'] {
  if (state === 'running') return fenced ? 'fenced' : 'serving';
  return state === 'starting' ? state : 'stopping';
}
