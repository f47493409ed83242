/** What Kafka's replication rules predict for a cell at the broker level. */
import type { NamedFault, NamedFaultType } from '../index.ts';
import type { Settings } from '../../run/plan/settings.ts';
import type { Expectation } from '../../run/verdict.ts';

export type ExpectedOutcome = Readonly<Record<'lost' | 'duplicated' | 'reordered', Expectation>>;

/** A kill right after a fetch loses nothing. With these minimums, that is unlikely to happen in every round. */
const MIN_DELAYED_RECORDS = 10;
const MIN_DELAY_MS = 10;
const MIN_ROUNDS = 3;

const DISK_LOSSES = ['lose-leader', 'truncate-leader'] as const;
const LEADER_KILLS = ['kill-leader', ...DISK_LOSSES] as const;
const LEADER_KEEPERS: readonly NamedFaultType[] = [
  'lost-responses',
  'corrupt-requests',
  'slow-followers',
  'add-partitions',
];

const indexOf = (faults: readonly NamedFault[], types: readonly NamedFaultType[]): number =>
  faults.findIndex(({ type }) => types.includes(type));

export function expectedOutcome(settings: Settings, faults: readonly NamedFault[], rounds = 1): ExpectedOutcome {
  if (faults.length === 0) return { lost: 'none', duplicated: 'none', reordered: 'none' };
  const lost = expectedLoss(settings, faults, rounds);
  // A broker that loses records also loses the sequence numbers that idempotence depends on.
  if (settings.idempotence === 'on' && lost === 'none') return { lost, duplicated: 'none', reordered: 'none' };
  if (settings.retries === 'off') return { lost, duplicated: 'none', reordered: 'possible' };
  const waitsForResponses = settings.acks !== '0';
  const resendsWritten = waitsForResponses && lost === 'none' && indexOf(faults, ['lost-responses']) >= 0;
  return {
    lost,
    duplicated: resendsWritten ? 'certain' : 'possible',
    reordered: waitsForResponses && settings['in-flight'] === 1 ? 'none' : 'possible',
  };
}

function expectedLoss(settings: Settings, faults: readonly NamedFault[], rounds: number): Expectation {
  const { acks, replicas, rate } = settings;
  const before = (types: readonly NamedFaultType[]): readonly NamedFault[] =>
    faults.slice(0, Math.max(0, indexOf(faults, types)));
  const losesDisk = indexOf(faults, DISK_LOSSES) >= 0;
  if (acks === '0') return 'possible';
  // The page cache survives the process, but would not survive a power failure.
  if (replicas === 1) return losesDisk ? 'certain' : 'none';

  const acceptsSingleCopy = acks === '1' || settings['min-isr'] === 1;
  if (acceptsSingleCopy && before(DISK_LOSSES).some(({ type }) => type === 'pause-followers')) return 'certain';
  if (faults.every(({ type }) => LEADER_KEEPERS.includes(type))) return 'none';
  if (acks === '1') {
    const holdsBack = ({ type, amount }: NamedFault): boolean => {
      if (type !== 'slow-followers') return type === 'hold-followers' || type === 'hold-follower';
      const delayedRecords = typeof rate === 'number' ? (rate * amount) / 1000 : Infinity;
      return rounds >= MIN_ROUNDS && amount >= MIN_DELAY_MS && delayedRecords >= MIN_DELAYED_RECORDS;
    };
    return before(LEADER_KILLS).some(holdsBack) ? 'certain' : 'possible';
  }
  const unclean = settings['topic.unclean.leader.election.enable'] ?? settings['broker.unclean.leader.election.enable'];
  return unclean === 'true' || (acceptsSingleCopy && losesDisk) ? 'possible' : 'none';
}
