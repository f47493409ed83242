/** Puts the outages of the brokers into words. Pure. */
import type { Cause } from '../../../engine/run-folder/attempt.ts';
import { formatMs, plural } from '../../../engine/statistics/numbers.ts';
import { type BrokerOutage, lengthOf, overlap } from './broker-outages.ts';
import type { MeasuredSale } from './measured-sale.ts';
import { numbered } from './sentences.ts';
import { OUTAGE } from './thresholds.ts';

/** One cause for each type of outage, which describes the longest one. `outages` has the longest first. */
export function describeOutages(outages: readonly BrokerOutage[], sale: MeasuredSale): Cause[] {
  const shortages = outages.filter(({ type }) => type === 'few-replicas');
  // Too few replicas come first, because they also keep a partition from getting a new leader.
  const byType = Map.groupBy(new Set([...shortages, ...outages]), ({ type }) => type);
  return [...byType].flatMap(([cause, [outage, ...shorter]]) => {
    if (outage === undefined) return [];
    const lacksReplicas = shortages.some((one) => overlap(one, outage));
    const [text, remedy] = wordsFor(outage, sale, lacksReplicas);
    const times = shorter.length === 0 ? '' : ` (the longest of ${plural(shorter.length + 1, 'time')})`;
    return { type: 'failure', cause, text: text + times, remedy: remedy ? { text: remedy, flags: '' } : undefined };
  });
}

function wordsFor(outage: BrokerOutage, sale: MeasuredSale, lacksReplicas: boolean): [text: string, remedy: string] {
  switch (outage.type) {
    case 'few-replicas':
      return fewReplicas(outage, sale);
    case 'stuck-followers':
      return stuckFollowers(outage, sale);
    case 'late-acks':
      return lateAcks(outage, sale);
    default:
      return [missingLeader(outage), leaderRemedy(outage, sale, lacksReplicas)];
  }
}

/** The test looks four times a second, so more digits would claim too much. */
const rounded = (outage: BrokerOutage): string => formatMs(100 * Math.round(lengthOf(outage) / 100));
const duration = (outage: BrokerOutage): string => `${outage.hasEnded ? 'about' : 'at least'} ${rounded(outage)}`;

function missingLeader(outage: BrokerOutage): string {
  const { type, brokers, didRespond, hasEnded } = outage;
  if (brokers.length === 0) return `partitions that had no leader for ${duration(outage)}`;
  const what = didRespond ? 'exchanged no records with the other brokers' : 'stopped responding';
  const areSeveral = brokers.length > 1;
  const facts = `${numbered('broker', brokers)} ${what}, so ${areSeveral ? 'some of their' : 'its'} partitions had no ${didRespond ? 'working ' : ''}leader for ${duration(outage)}`;
  if (type !== 'failover')
    return `a missing leader: ${facts}${hasEnded ? `, until ${areSeveral ? 'they were' : 'it was'} back` : ''}`;
  // One of several brokers may have come back before another one was replaced.
  return `a failover: ${facts}, until ${areSeveral ? 'each partition had a new leader or its old one again' : 'a new leader took over'}`;
}

/** Without enough replicas, the controller may have lost its quorum, so the timeout alone need not explain the time. */
function leaderRemedy(
  outage: BrokerOutage,
  { replicas, sessionTimeoutMs }: MeasuredSale,
  lacksReplicas: boolean,
): string {
  if (replicas === 1)
    return 'The orders have one replica, so no other broker can take over. A failover needs three brokers.';
  const value = sessionTimeoutMs === undefined ? '' : ` (${formatMs(sessionTimeoutMs)})`;
  const rule = `controller replaces a silent leader when \`broker.session.timeout.ms\`${value} has passed since its last heartbeat`;
  const share = lengthOf(outage) / (sessionTimeoutMs ?? lengthOf(outage));
  if (share > OUTAGE.ofSession.max)
    return `That is longer than the brokers' session timeout${value}, after which a working controller replaces a silent leader.`;
  if (lacksReplicas || outage.type === 'no-leader') return `The ${rule}.`;
  return share < OUTAGE.ofSession.min ? '' : `The brokers' session timeout decides that time: the ${rule}.`;
}

function fewReplicas(outage: BrokerOutage, { minInsyncReplicas, acks }: MeasuredSale): [string, string] {
  const who = outage.brokers.length === 0 ? '' : `${numbered('broker', outage.brokers)} stopped responding, so `;
  const effect =
    acks === 'all'
      ? 'the brokers acknowledge no order with acks=all'
      : 'the brokers commit no order, and the workers cannot read it';
  return [
    `a lack of in-sync replicas: ${who}partitions had fewer working replicas than \`min.insync.replicas\` (${minInsyncReplicas}) for ${duration(outage)}`,
    `Until enough replicas are back, ${effect}.`,
  ];
}

function stuckFollowers(outage: BrokerOutage, { acks }: MeasuredSale): [string, string] {
  const effect = acks === 'all' ? 'With acks=all, an order is accepted' : 'The workers can read an order';
  return [
    `a pause in the replication: ${numbered('broker', outage.brokers)} got no new records from a leader for at least ${rounded(outage)}`,
    `${effect} only when every in-sync replica has it. Look at the logs of the brokers, and at the network between them.`,
  ];
}

function lateAcks(outage: BrokerOutage, { outages }: MeasuredSale): [string, string] {
  return [
    `the brokers, whose acknowledgements came late for ${duration(outage)}`,
    outages === undefined
      ? 'A failover looks like this, and so do too few in-sync replicas and a broker that pauses. Set BROKERS, so that the test can tell which it was.'
      : 'The test saw no change of leader and no missing replica, so check the network between the booking API and the brokers.',
  ];
}
