/** The limits that a test has unless its user replaces them. Pure. */
import type { Simulated } from '@seatlog/view-contracts';
import type { LoadPlan, Threshold } from '../../run/plan/load-plan.ts';
import type { Settings } from '../../run/plan/settings.ts';
import { FAN_STEPS } from '../../run/run-folder/rehearsal.ts';
import { isSpike, parseMix, profiles } from '../buyers/profiles.ts';

const MAX_FAILED_SHARE = 0.01;
const MAX_TICKET_MS = 2000;
const MAX_QUEUED_SHARE = 0.1;

const atMost = (name: string, limit: number): Threshold => ({ name, operator: '<=', limit, isDefault: true });
const some = (name: string): Threshold => ({ name, operator: '>', limit: 0, isDefault: true });

/** `simulated` is that of a running demo. The settings describe only a temporary shop. */
export function defaultLimits(settings: Settings, load: Partial<LoadPlan> = {}, simulated?: Simulated): Threshold[] {
  const damage = [atMost('lost', 0), atMost('oversold', 0)];
  // A search for the pace overloads the shop on purpose.
  if (load.findsPace) return [...damage, some('foundPace')];
  if (settings.profile === 'fans') {
    const steps = Object.entries(FAN_STEPS).map(([step, { maxMs }]) => atMost(`${step}P99Ms`, maxMs));
    return [...damage, some('acked'), atMost('failedBuyers', 0), atMost('errorFans', 0), ...steps];
  }
  // The buyers of a spike are meant to wait, unless a search asks for the rate at which they need not.
  const ticketMs = MAX_TICKET_MS + (isSpike(settings) && !load.findsLimit ? 1000 * settings.patience : 0);
  return [
    ...damage,
    atMost('failedBuyerShare', MAX_FAILED_SHARE),
    atMost('confirmP99Ms', ticketMs + simulatedDelayMs(settings, simulated)),
    ...(load.findsLimit ? [atMost('dropped', 0)] : []),
    // Behind a queue, orders are fast however many buyers come.
    ...(load.findsLimit && profiles[settings.profile].queues ? [atMost('queuedShare', MAX_QUEUED_SHARE)] : []),
  ];
}

/** The time that the largest order waits in an idle shop: for its seats, one round trip to a follower, and the provider. */
function simulatedDelayMs(settings: Settings, simulated?: Simulated): number {
  const { workPerSeatMs = settings['work-per-seat'], replicaDistanceMs = settings['replica-distance'] } =
    simulated ?? {};
  const { pairs, fours } = parseMix(settings.mix);
  const seats = fours > 0 ? 4 : pairs > 0 ? 2 : 1;
  const providerMs = Math.max(settings['provider-latency'], settings['provider-p99']);
  return seats * workPerSeatMs + 2 * replicaDistanceMs + providerMs;
}
