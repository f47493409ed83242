/** Puts each finding into words, with its remedy. Pure. */
import { MAX_APIS } from '@seatlog/contracts';
import { acceptQueueRemedy } from '../../../engine/machine/network-limits.ts';
import type { Cause, Remedy } from '../../../engine/run-folder/attempt.ts';
import { formatMs, formatNumber, formatPercent, plural } from '../../../engine/statistics/numbers.ts';
import { workersFor } from '../../../engine/statistics/worker-theory.ts';
import { PAYMENT_UNDECIDED } from '../outcomes/failures.ts';
import { type Facts, isDominant, type StageTime } from './facts.ts';
import type { ShopSigns } from './measured-sale.ts';
import type { Outliers } from './members.ts';
import type { Finding } from './rules.ts';
import { BUSY_BROKERS, FULL_CPU, MEMBER, NOTABLE_MS, RESERVE, WORKER } from './thresholds.ts';

type Change = readonly [flag: string, value: string | number, words: string];

const listOf = (names: readonly (string | number)[]): string => new Intl.ListFormat('en-GB').format(names.map(String));

/** As in "partitions 3 and 7". */
export const numbered = (noun: string, numbers: readonly number[]): string =>
  `${noun}${numbers.length === 1 ? '' : 's'} ${listOf(numbers.toSorted((a, b) => a - b))}`;

/** As in "one of the 4 workers". */
const someOf = ({ names }: Outliers<unknown>, count: number, noun: string): string =>
  `${names.length === 1 ? 'one' : names.length} of the ${plural(count, noun)}`;

const against = ({ value, othersValue }: Outliers<unknown>): string =>
  `${formatMs(value)}, against ${formatMs(othersValue)} for the others`;

/** A remedy that no option brings about is only its text. */
function causeOf(type: Cause['type'], cause: string, text: string, remedy?: Remedy | string): Cause {
  return { type, cause, text, remedy: typeof remedy === 'string' ? { text: remedy, flags: '' } : remedy };
}

/** `outcome` says what to expect from the changes. */
function remedyOf(
  { sale }: Facts,
  changes: readonly Change[],
  outcome: string,
  expected: NonNullable<Remedy['expected']>,
): Remedy {
  const flags = changes.map(([flag, value]) => `--${flag} ${value}`).join(' ');
  const words = listOf(changes.map(([, , text]) => text));
  return { text: `Use ${sale.hasFlags ? `\`${flags}\`` : words}: expect ${outcome}.`, flags, expected };
}

function remedyForRate(facts: Facts, change: Change, value: number): Remedy {
  const outcome = `the shop to accept ${plural(Math.round(value), 'order')} per second`;
  return remedyOf(facts, [change], outcome, { figure: 'ratePerSecond', value });
}

/** Adds workers only if even shares of the orders would still be too much. */
function remedyForWorkers(facts: Facts): Remedy | undefined {
  const { count, partitions, peak, perWorker, confirmed, hotKey, areAllSaturated } = facts.workers;
  const needed = areAllSaturated
    ? Math.min(WORKER.maxCount, Math.max(count, workersFor(peak, perWorker).planned))
    : count;
  const divisible = Math.ceil(partitions / needed) * needed;
  const changes = [
    hotKey !== null && (['key', 'seat', 'the seat as the key'] as const),
    needed > count && (['workers', needed, plural(needed, 'worker')] as const),
    divisible > partitions && (['partitions', divisible, plural(divisible, 'partition')] as const),
  ].filter((change) => change !== false);
  if (changes.length === 0) return undefined;
  const value = Math.min(facts.buyers.offeredRate, needed * perWorker);
  const outcome = `${formatNumber(Math.round(value))} instead of ${plural(Math.round(confirmed), 'order')} per second`;
  return remedyOf(facts, changes, outcome, { figure: 'confirmedPerSecond', value });
}

/** An API process uses one core, so another process helps only if a core is idle. */
export function remedyForApi({
  apis = 1,
  maxApis = MAX_APIS,
  idleCores,
  hasFlags,
}: ShopSigns & { readonly hasFlags?: boolean }): Remedy {
  if (idleCores === undefined) return { text: 'This test cannot see whether its machine has idle cores.', flags: '' };
  if (idleCores < FULL_CPU) return { text: 'No core was idle, so selling faster takes more cores.', flags: '' };
  if (apis >= maxApis)
    return { text: 'Selling faster takes more API processes behind a proxy, as in Compose.', flags: '' };
  // The other services need about as much CPU time as the APIs.
  const flags = `--apis ${Math.min(maxApis, apis + Math.ceil(idleCores / 2))}`;
  const advice = hasFlags ? `use \`${flags}\`` : `run more API processes, in the demo with \`${flags}\``;
  return { text: `The machine had ${plural(Math.round(idleCores), 'idle core')}, so ${advice}.`, flags };
}

function timeText({ band, ms, responseMs }: StageTime): string {
  const whose = band === 'typical' ? 'a typical order' : 'the slowest orders';
  return `${formatMs(ms)} of the ${formatMs(responseMs)} that ${whose} waited for the response`;
}

function stageCause({ sale, waitsForFollowers }: Facts, stageTime: StageTime): Cause {
  const time = timeText(stageTime);
  switch (stageTime.stage) {
    case 'payment':
      return causeOf(
        'provider',
        'provider',
        `the payment provider: the payment, with any retries, took ${time}`,
        'No setting of the shop shortens that, and more workers or partitions do not help.',
      );
    case 'lock':
      return causeOf(
        'slow',
        'redis',
        `the seat lock in Redis, which took ${time}`,
        'An order makes two round trips to Redis, so check its load and its distance from the API.',
      );
    case 'publish': {
      if (sale.isWithoutLog)
        return causeOf('database', 'database', `the insert during the request, which took ${time}`);
      if (!waitsForFollowers) return causeOf('slow', 'brokers', `the brokers, which took ${time}`);
      const remedy =
        sale.brokers === undefined
          ? 'One slow broker delays every order. Set BROKERS, so that the test can compare them.'
          : undefined;
      return causeOf(
        'slow',
        'brokers',
        `the brokers, which wait for their followers with acks=all and took ${time}`,
        remedy,
      );
    }
    case 'arrival':
      return causeOf(
        'slow',
        'api',
        `the booking API or the network before it, because the API did not see a request for ${time}`,
        'Check whether its process pauses, and whether it accepts new connections in time.',
      );
    case 'gate':
      return causeOf('gate', 'gate', `the booking API's gate, which took ${time}`);
    case 'generator':
      return causeOf('slow', 'generator', `the load generator, which took ${time}`);
    default:
      return causeOf('slow', 'unknown', `the network or the booking API, which took ${time}`);
  }
}

/** The workers, or the database if they mostly wait for it. */
function workersOrDatabase({ sale, workers }: Facts): Pick<Cause, 'type' | 'text'> {
  if (workers.waitForDatabase)
    return {
      type: 'database',
      text: `the database, in which the workers spent ${formatPercent(workers.databaseShare)} of their busy time`,
    };
  return {
    type: 'worker',
    text: `the reservation workers${sale.workersInDatabase === undefined ? ' or their database' : ''}`,
  };
}

function workerCause(facts: Facts, cause: string, detail: string, remedy?: Remedy): Cause {
  const { type, text } = workersOrDatabase(facts);
  return causeOf(type, cause, `${text}: ${detail}`, remedy);
}

const paceText = ({ workers }: Facts): string => `a worker confirms ${plural(workers.perWorker, 'order')} per second`;

/** For workers that are healthy, but get too many orders. */
function capacityCause(facts: Facts, cause: string, text: string): Cause {
  const who = workersOrDatabase(facts);
  const isWorkersOwnPace = who.type === 'worker' && facts.sale.workersInDatabase !== undefined;
  const whose = isWorkersOwnPace ? '' : `. That is the pace of ${who.text}`;
  return causeOf(who.type, cause, `${text}, and ${paceText(facts)}${whose}`, remedyForWorkers(facts));
}

function slowWorker({ sale: { owners, workers: count, workerNames = {} }, members: { workers: slow } }: Facts): Cause {
  const wait = `slowest orders waited ${against(slow)}`;
  const remedy =
    'More workers or partitions do not help, so look at the log, the machine and the database connection of that process.';
  if (owners === undefined)
    return causeOf(
      'worker',
      'slow-worker',
      `the worker that reads ${numbered('partition', slow.names)}, whose ${wait}`,
      remedy,
    );
  const partitions = [...owners.keys()].filter((partition) => slow.names.includes(owners[partition] ?? -1));
  const names = new Set(partitions.flatMap((partition) => workerNames[partition] ?? []));
  const which = `${names.size === 0 ? '' : `${listOf([...names])}, with `}${numbered('partition', partitions)}`;
  return causeOf(
    'worker',
    'slow-worker',
    `${someOf(slow, count ?? slow.groupSize, 'worker')} (${which}), whose ${wait}`,
    remedy,
  );
}

const REPAIR_BROKER = 'Repair or replace it. With acks=all, every order waits for it as long as it is in sync.';

const SENTENCES: Readonly<Record<Finding, (facts: Facts) => Cause>> = {
  'sold-out'(facts) {
    const { sale, buyers } = facts;
    const wanted = RESERVE.seats * buyers.seatsPerOrder * sale.buyers.offered;
    const seats = Math.ceil(wanted / RESERVE.seatStep) * RESERVE.seatStep;
    const rate = buyers.offeredRate + sale.buyers.soldOut / sale.seconds;
    const text = `the hall, which was sold out for ${formatPercent(sale.buyers.soldOut / sale.buyers.offered)} of the buyers`;
    return causeOf(
      'sold-out',
      'sold-out',
      text,
      remedyForRate(facts, ['seats', seats, `a hall of ${plural(seats, 'seat')}`], rate),
    );
  },
  'provider-limit'(facts) {
    const limit = Math.ceil(RESERVE.providerRequestsPerOrder * facts.buyers.offeredRate);
    const change = ['provider-limit', limit, `a provider that allows ${limit} requests per second`] as const;
    const remedy = remedyForRate(facts, change, facts.buyers.offeredRate);
    return causeOf('provider', 'provider-limit', 'the payment provider, which is at its rate limit', remedy);
  },
  'provider-failure': ({ buyers }) =>
    buyers.failure?.reason === PAYMENT_UNDECIDED
      ? causeOf(
          'provider',
          'failure',
          'the payment provider, which left payments undecided',
          'While the provider is slow, or after its server error, the shop keeps the seats and goes on asking for the outcome, so that nobody pays twice.',
        )
      : causeOf('provider', 'failure', 'the payment provider, which failed'),
  ports: () =>
    causeOf(
      'generator',
      'generator',
      'the load generator, which ran out of ports or open files',
      'Raise `ulimit -n` and the range of local ports, or send fewer buyers.',
    ),
  'accept-queue': ({ sale: { shortAcceptQueue: queue } }) =>
    causeOf(
      'gate',
      'accept-queue',
      `probably this machine, which lets only ${queue?.size} new connections wait and drops the others`,
      queue && acceptQueueRemedy(queue),
    ),
  failure: ({ buyers }) => causeOf('failure', 'failure', `not the load, but a failure: ${buyers.failure?.explanation}`),

  'silent-broker': ({ members: { silentBrokers: slow }, waitsForFollowers }) =>
    causeOf(
      'slow',
      'slow-broker',
      `${numbered('broker', slow.names)} of ${slow.groupSize}, whose slowest responses took ${against(slow)}`,
      waitsForFollowers ? REPAIR_BROKER : 'Repair or replace it.',
    ),
  'distant-broker': ({ members: { distantBrokers: slow }, services }) =>
    causeOf(
      'slow',
      'slow-broker',
      `${numbered('broker', slow.names)} of ${slow.groupSize}, which gets new records later than the others, so the brokers took ${timeText(services.publish.time)}`,
      `Check its disk and its network. ${REPAIR_BROKER}`,
    ),
  'slow-partitions': ({ sale, members: { partitions: slow } }) =>
    causeOf(
      'slow',
      'slow-partition',
      `the leader of ${numbered('partition', slow.names)}: there, the slowest ${Math.round(100 * MEMBER.slowShare)} % of the acknowledgements took an average of ${formatMs(slow.value)}, against ${formatMs(slow.othersValue)} in the other partitions`,
      // A temporary shop is gone when its report is read.
      sale.hasFlags ? undefined : '`seatlog topics describe reservation-events` shows which broker that is.',
    ),
  'slow-api': ({ members: { apis: slow } }) =>
    causeOf(
      'slow',
      'slow-api',
      `${someOf(slow, slow.groupSize, 'booking API')} (${listOf(slow.names)}), whose slowest responses took ${against(slow)}`,
      'That is its name in the header Server-Timing. Repair it, or take it out of the load balancer.',
    ),
  'slow-worker': slowWorker,

  redis: (facts) => stageCause(facts, facts.services.lock.time),
  provider: (facts) => stageCause(facts, facts.services.payment.time),
  brokers: (facts) => stageCause(facts, facts.services.publish.time),
  api: (facts) => stageCause(facts, facts.services.arrival.time),
  'longest-stage': (facts) => stageCause(facts, facts.responses.longest),
  'busy-brokers'({ brokerLoad: { cores, waitMs }, services, workers: { partitions, count } }) {
    const sign =
      cores >= FULL_CPU
        ? `One used ${formatPercent(cores)} of a core`
        : `Even a request that needs no follower waited ${formatMs(waitMs)}`;
    const remedy =
      partitions > BUSY_BROKERS.partitionsPerWorker * count
        ? `Try fewer partitions, because ${formatNumber(partitions)} are far more than ${plural(count, 'worker')} can use.`
        : 'Give them more CPU time, or less other work.';
    return causeOf(
      'slow',
      'busy-brokers',
      `the brokers, which were busy and took ${timeText(services.publish.time)}. ${sign}`,
      remedy,
    );
  },
  replication(facts) {
    const { services, buyers, replicationMs: value } = facts;
    const atRisk = plural(Math.ceil((buyers.offeredRate * services.publish.time.ms) / 1000), 'order');
    // Only the saving can be foreseen, because the few milliseconds that remain vary with the load of the machine.
    const outcome = `responses to be about ${formatMs(Math.round(value))} faster. But a leader that fails then loses the accepted orders that its followers lack: about ${atRisk}, and more if they lag`;
    const remedy = remedyOf(facts, [['acks', 1, 'acks=1']], outcome, { figure: 'savedMs', value });
    return { ...stageCause(facts, services.publish.time), cause: 'replication', remedy };
  },

  'database-down': () => causeOf('database', 'database-down', 'PostgreSQL, which did not respond for a while'),
  unseen: () => causeOf('failure', 'unseen', 'unknown, because this check cannot see the log'),
  undelivered: () => causeOf('slow', 'brokers', 'the brokers, from which accepted orders did not reach the workers'),
  stall(facts) {
    const detail = `a worker confirmed no order for ${formatMs(facts.workers.stallMs)}`;
    if (!facts.workers.didDatabaseStall) return workerCause(facts, 'stall', detail);
    const query = `a query of a worker took at least ${formatMs(facts.sale.longestQueryMs ?? 0)}`;
    return causeOf('database', 'stall', `the database, in which ${query}: ${detail}`);
  },
  'slow-batches': (facts) =>
    workerCause(facts, 'slow-batches', `they keep up, but a batch takes ${formatMs(facts.workers.meanBatchMs)}`),
  'catching-up': (facts) =>
    causeOf(workersOrDatabase(facts).type, 'catching-up', 'an earlier backlog, which the workers are clearing'),
  'unknown-workers': (facts) =>
    workerCause(facts, 'few-workers', `${paceText(facts)}, and ${formatNumber(facts.buyers.offeredRate)} arrive`),
  'hot-key'(facts) {
    const { hotKey, idle, count } = facts.workers;
    const key = `"${hotKey?.key}" (the ${hotKey?.type}): it sends ${formatPercent(hotKey?.share ?? 0)} of the orders to partition ${hotKey?.partition}`;
    return capacityCause(
      facts,
      'hot-key',
      `the hot key ${key}${idle > 0 ? `, so ${idle} of ${count} workers are idle` : ''}`,
    );
  },
  'idle-workers'(facts) {
    const { partitions, count } = facts.workers;
    return capacityCause(
      facts,
      'idle-workers',
      `too few partitions: with ${partitions}, ${count - partitions} of ${count} workers are idle without a partition`,
    );
  },
  'uneven-partitions'(facts) {
    const { partitions, count, busiestShare } = facts.workers;
    return capacityCause(
      facts,
      'uneven-partitions',
      `${partitions} partitions that do not divide evenly among ${count} workers: the busiest gets ${formatPercent(busiestShare)} of the orders`,
    );
  },
  'few-workers'(facts) {
    const { peak, count, waitForDatabase } = facts.workers;
    const arrivals = `${plural(Math.round(peak), 'order')} per second arrive for ${plural(count, 'worker')}`;
    return waitForDatabase
      ? workerCause(facts, 'few-workers', `${arrivals}, and ${paceText(facts)}`, remedyForWorkers(facts))
      : capacityCause(facts, 'few-workers', `too few workers: ${arrivals}`);
  },

  standstill: ({ sale }) =>
    causeOf(
      'generator',
      'standstill',
      `the machine of the test, which stood still for ${formatMs(sale.standstillMs ?? 0)}`,
      'It slept or was paused. Keep it awake, and run the test again.',
    ),
  generator: ({ sale, cpu }) =>
    causeOf(
      'generator',
      'generator',
      `the load generator, which ran ${formatMs(sale.generatorDelayP99Ms)} late and used ${formatPercent(cpu.generatorCores)} of a core`,
      'Run it on a machine of its own, or on several with --shard.',
    ),
  cpu: ({ sale, cpu }) =>
    cpu.fullProcess === null
      ? causeOf(
          'cpu',
          'cpu',
          `this machine, whose cores were busy ${formatPercent(sale.machineShare ?? 0)} of the time`,
          'Stop other programs or add cores. More workers or partitions do not help.',
        )
      : causeOf(
          'cpu',
          'cpu',
          `${cpu.fullProcess}, at its CPU limit (${formatPercent(cpu.fullCores)} of a core)`,
          cpu.fullProcess.startsWith('booking-api')
            ? remedyForApi(sale)
            : 'Run more processes of it, each on a core of its own.',
        ),
  gate: () => causeOf('gate', 'gate', "the booking API's gate, which refuses what it cannot serve in time"),
  connections: () => causeOf('slow', 'connections', 'slow responses, which occupied all --connections'),
  'waiting-room': ({ sale: { buyers } }) =>
    causeOf(
      'gate',
      'waiting-room',
      `the waiting room, in which ${formatPercent(buyers.queued / buyers.offered)} of the buyers waited`,
      'A rehearsal with `--fans` and `--pace find` says how many buyers it can admit.',
    ),
};

export const describeFinding = (finding: Finding, facts: Facts): Cause => SENTENCES[finding](facts);

/** Empty unless the slowest orders waited noticeably for one service, as after a lost response that the shop had to retry. */
function outlierText({ lock, payment, publish }: Facts['services'], isWithoutLog = false): string {
  const named = [
    ['Redis', lock],
    ['The payment, with any retries at the provider,', payment],
    [isWithoutLog ? 'The database' : 'The write to the brokers, with any retries,', publish],
  ] as const;
  const [name, service] = named.find(([, { time }]) => time.ms >= NOTABLE_MS && isDominant(time)) ?? [];
  return service === undefined ? '' : `${name} took ${timeText(service.time)}. `;
}

/** For a sale without a finding. Larger batches are cheaper per order, so idle time shows only the least that workers can do. */
export function describeRoom({
  sale: { absentBrokers = [], isWithoutLog },
  services,
  buyers,
  backlog,
  workers: { busiestTimeShare },
}: Facts): Cause {
  const rate = Math.floor(buyers.offeredRate / Math.max(WORKER.minBusyForRoom, busiestTimeShare));
  const left =
    backlog.showsWork && busiestTimeShare < WORKER.maxBusyForRoom
      ? `The workers have room for at least ${plural(rate, 'order')} per second; the room of the other stages is unknown`
      : 'How much room is left is unknown';
  const absence =
    absentBrokers.length === 0
      ? ''
      : `The other brokers took over the work of ${numbered('broker', absentBrokers)}, which stopped responding, and no order waited long for that. `;
  return causeOf(
    'none',
    'none',
    'none found',
    `${absence}Nothing needs to change. ${outlierText(services, isWithoutLog)}${left}, and a test with --find-limit measures it.`,
  );
}
