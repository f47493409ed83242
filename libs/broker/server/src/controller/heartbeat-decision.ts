/**
 * Decides the next state of a broker from its heartbeat (R14). Pure.
 *
 *     fenced               wants to shut down          -> may shut down
 *                          wants to serve, caught up   -> unfenced
 *     unfenced             wants to be fenced          -> fenced
 *                          wants to shut down          -> controlled shutdown: leaderships move, it leaves all ISRs
 *     controlled shutdown  leads no partition, and all live brokers have that metadata  -> fenced, may shut down
 *
 * A broker is caught up when its metadata includes its own registration. A repeated heartbeat leads to the same
 * decision. A heartbeat that a later one has overtaken changes nothing, because a stale `wantFence` from the broker's
 * startup would fence a broker that already serves (F23).
 */
import {
  beginControlledShutdown,
  type BrokerResponse,
  type BrokerRegistration,
  type MetadataImage,
  type ConfigSchema,
  type ControllerResult,
  fenceBroker,
  isActive,
  unfenceBroker,
  withBroker,
} from '@seatlog/metadata-quorum';
import type { BrokerSessions } from './broker-sessions.ts';

export interface Heartbeat {
  readonly brokerId: number;
  readonly brokerEpoch: number;
  readonly currentMetadataOffset: number;
  readonly wantFence: boolean;
  readonly wantShutDown: boolean;
}

export interface HeartbeatResponse extends BrokerResponse {
  readonly isCaughtUp: boolean;
  readonly isFenced: boolean;
  readonly shouldShutDown: boolean;
}

type NextState = 'as it is' | 'fenced' | 'unfenced' | 'controlled shutdown' | 'may stop';

export function decideHeartbeat(
  image: MetadataImage,
  heartbeat: Heartbeat,
  sessions: BrokerSessions,
  schema: ConfigSchema,
): ControllerResult<HeartbeatResponse> {
  const { brokerId, brokerEpoch, currentMetadataOffset } = heartbeat;
  const broker = image.brokers.get(brokerId);
  const known = withBroker(image, brokerId, brokerEpoch, () => []).response;
  if (broker === undefined || known.brokerEpoch === -1) {
    return { records: [], response: { ...known, isCaughtUp: false, isFenced: true, shouldShutDown: false } };
  }
  const isCaughtUp = currentMetadataOffset >= broker.epoch;
  const next = nextState(image, broker, heartbeat, sessions);
  const { records, response } = transitionTo(next)(image, brokerId, brokerEpoch, schema);
  if (next === 'controlled shutdown') sessions.controlledShutdownOffset(brokerId, image.lastOffset + records.length);
  const isFenced = next === 'as it is' ? broker.fenced : next === 'fenced' || next === 'may stop';
  return { records, response: { ...response, isCaughtUp, isFenced, shouldShutDown: next === 'may stop' } };
}

function nextState(
  image: MetadataImage,
  broker: BrokerRegistration,
  { wantFence, wantShutDown, currentMetadataOffset }: Heartbeat,
  sessions: BrokerSessions,
): NextState {
  if (sessions.isStale(broker.id, currentMetadataOffset)) return 'as it is';
  if (broker.fenced) {
    if (wantShutDown) return 'may stop';
    return !wantFence && currentMetadataOffset >= broker.epoch ? 'unfenced' : 'as it is';
  }
  if (broker.inControlledShutdown) {
    return isShutdownComplete(image, broker, sessions) ? 'may stop' : 'controlled shutdown';
  }
  if (wantShutDown) return leadsAnyPartition(image, broker.id) ? 'controlled shutdown' : 'may stop';
  return wantFence ? 'fenced' : 'as it is';
}

/**
 * A controller that took over during the shutdown has no recorded offset. It uses the current one, which is safe
 * because it is later.
 */
function isShutdownComplete(image: MetadataImage, { id }: BrokerRegistration, sessions: BrokerSessions): boolean {
  if (leadsAnyPartition(image, id)) return false;
  const active = [...image.brokers.values()].filter(isActive).map((broker) => broker.id);
  return sessions.haveReached(active, sessions.controlledShutdownOffset(id, image.lastOffset));
}

function leadsAnyPartition(image: MetadataImage, brokerId: number): boolean {
  for (const { partitions } of image.topics.values()) {
    if (partitions.some(({ leader }) => leader === brokerId)) return true;
  }
  return false;
}

type BrokerDecision = typeof fenceBroker;

function transitionTo(next: NextState): BrokerDecision {
  switch (next) {
    case 'fenced':
    case 'may stop':
      return fenceBroker;
    case 'unfenced':
      return unfenceBroker;
    case 'controlled shutdown':
      return beginControlledShutdown;
    case 'as it is':
      return (image, brokerId, brokerEpoch) => withBroker(image, brokerId, brokerEpoch, () => []);
  }
}
