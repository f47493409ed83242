/** Starts the system for one sale. */
import { reservationEvents } from '@seatlog/booking';
import { CommandError } from '@seatlog/runtime';
import type { SimulatorSettings } from '@seatlog/payments';
import { externalServices, type Stack, type StackOptions, startTicketing } from '@seatlog/ticketing-stack';
import type { Settings } from '../../run/plan/settings.ts';
import { hasWaiting } from '../../run/plan/simulated-waiting.ts';
import { sum } from '../../run/statistics/sum.ts';
import type { LoadPlan } from '../../run/plan/load-plan.ts';
import type { SubjectContext } from '../../run/runner/subject.ts';
import type { Phase } from '../buyers/generator.ts';
import { isSpike, parseShares, profiles, seatsPerOrder } from '../buyers/profiles.ts';
import { needs, saleFaults, victimOf } from '../faults/sale-faults.ts';
import { BASKET_HOLD_MS } from '../buyers/seat-requests.ts';
import { connectTo } from './order-log.ts';
import { createTour, createVenue, type Venue } from '../venue.ts';

/** The generator and the audit keep all orders in memory. */
export const MAX_BUYERS = 300_000;
/** Cold processes cannot handle the full rate. */
export const WARM_UP_SHARE = 0.5;
const MIN_SEATS = 20_000;
/** For all steps of `--find-limit`, up to about 3,000 buyers per second. */
const SEARCH_SEATS = 100_000;
export const MAX_SEATS = 200_000;
/** More seats than requested, so that buyers are not rejected because the event is sold out. */
const SPARE_SEATS = 1.05;
/** The warm-up continues until its rate is steady. */
const EXTRA_WARM_UP_SECONDS = 5;

/** The work for a batch shows only at its commit, so long batches would lower the confirmed rate of a short measurement. */
const WORK_PER_BATCH_MS = 300;

const LIMITS_OF_THE_DEMO = {
  MAX_HELD_SEATS_PER_ADDRESS: '48',
  MAX_SEATS_PER_SESSION: '12',
  CLIENT_ADDRESS_HEADER: 'x-forwarded-for',
};

/** That of Compose. */
export const SESSION_TIMEOUT_MS = 5000;
const HEARTBEAT_MS = 1000;

export const brokerTimeouts = (sessionTimeoutMs: number): Record<string, string> => ({
  'broker.session.timeout.ms': String(sessionTimeoutMs),
  'broker.heartbeat.interval.ms': String(Math.min(HEARTBEAT_MS, Math.floor(sessionTimeoutMs / 4))),
});

/** From this rate of a spike, the generator needs more than the half of a core that it gets beside the shop on two cores. */
const YIELDING_RATE = 1000;

/** A shop with a lower priority also gives way to all other programs, so it has one only if the generator needs that. */
export function yieldsToGenerator(settings: Settings): boolean {
  return isSpike(settings) && typeof settings.rate === 'number' && settings.rate >= YIELDING_RATE;
}

export type Venues = Readonly<Record<Phase, Venue>>;

export function seatsFor(settings: Settings, seconds: number): number {
  const seats = Number(settings.rate) * seconds * seatsPerOrder(settings);
  return Math.min(MAX_SEATS, Math.ceil(seats * SPARE_SEATS));
}

export function createVenues(eventId: string, settings: Settings, load?: LoadPlan, ownHall?: Venue): Venues {
  const warmUpSeconds = settings['warm-up'] + EXTRA_WARM_UP_SECONDS;
  const seats =
    settings.seats ||
    (profiles[settings.profile].seats ??
      Math.max(load?.findsLimit ? SEARCH_SEATS : MIN_SEATS, seatsFor(settings, settings.seconds)));
  return {
    'warm-up': createVenue(`${eventId}-warm-up`, seatsFor(settings, warmUpSeconds * WARM_UP_SHARE)),
    measurement: ownHall ?? createTour(eventId, settings.dates, seats),
  };
}

/** The brokers, PostgreSQL and Redis are the same for the shop and for a user's own service. */
export function serverOptions(context: SubjectContext, settings: Settings): Omit<StackOptions, 'steps'> {
  const { plan, dataDirectory, external, signal } = context;
  const cells = plan.cells.map((cell) => cell.settings);
  return {
    dataDirectory,
    fresh: true,
    temporary: true,
    external,
    signal,
    brokers: settings.brokers,
    proxied: needs(cells, 'proxies'),
    separateController: needs(cells, 'separate-controller'),
    simulated: cells.some((cell) => cell['replica-distance'] > 0)
      ? { replicaDistanceMs: settings['replica-distance'] }
      : {},
    syncs: settings.durability === 'synced',
    brokerProperties: brokerTimeouts(settings['session-timeout']),
    onProgress({ step, state, detail }) {
      if (step === 'BROKERS') context.onProgress(`! ${detail}`);
      else if (state === 'started')
        context.onProgress(detail === undefined ? `preparing ${step}` : `${step}: ${detail}`);
    },
  };
}

export async function startSaleStack(
  context: SubjectContext,
  settings: Settings,
  sales: readonly Venues[],
  variables: Readonly<Record<string, string>> = {},
): Promise<Stack> {
  const venues = sales.flatMap((sale) => Object.values(sale)).flatMap((venue) => [venue, ...(venue.laterDates ?? [])]);
  const { partitions, apis, workers, 'work-per-seat': workMs } = settings;
  const servers = serverOptions(context, settings);
  const stack = await startTicketing({
    ...servers,
    events: venues.flatMap(({ event, definition }) => (definition ? [] : event)),
    ownEvents: venues.flatMap(({ definition }) => definition ?? []),
    partitions,
    apis,
    workers,
    // The work begins with the measurement, so that the warm-up leaves no backlog.
    simulated: { ...servers.simulated, ...(workMs > 0 && { workPerSeatMs: 0 }) },
    ...(settings.web === 'on' ? { seatMap: true, console: {} } : {}),
    ...(settings.crowd === 'on' ? { ports: { eventStatistics: null }, expectsCrowd: true } : {}),
    yieldsToGenerator: yieldsToGenerator(settings),
    ...(settings.provider === 'simulated' ? { paymentSimulator: simulatorSettingsOf(settings) } : {}),
    appEnvironment: {
      SEATLOG_LAB: '1',
      WAITING_ROOM: profiles[settings.profile].queues ? 'auto' : 'off',
      ...(settings.profile === 'fans' && LIMITS_OF_THE_DEMO),
      ...(settings.pace > 0 && { WAITING_ROOM_SHOP_PACE: String(settings.pace) }),
      PRODUCER_ACKS: settings.acks,
      PARTITION_KEY: settings.key,
      ...(workMs > 0 ? { BATCH_MAX_RECORDS: String(Math.min(500, Math.ceil(WORK_PER_BATCH_MS / workMs))) } : {}),
      BOOKING_MODE: settings.guards === 'all' ? settings.mode : 'unguarded',
      ...(profiles[settings.profile].shops ? {} : { BASKET_HOLD_MS: String(BASKET_HOLD_MS) }),
      ...variables,
    },
  });
  try {
    if (changesMinIsr(settings)) await setMinIsr(stack.endpoints.brokers, settings['min-isr']);
    return stack;
  } catch (error) {
    await stack.stop();
    throw error;
  }
}

/** The shop creates its topics with a `min.insync.replicas` that tolerates the loss of one broker. */
export const changesMinIsr = (settings: Settings): boolean => settings['min-isr'] !== Math.max(1, settings.brokers - 1);

async function setMinIsr(brokers: string, count: number): Promise<void> {
  await using client = connectTo(brokers);
  const resource = { type: 'topic', name: reservationEvents.name } as const;
  await client.admin().alterConfigs([{ resource, set: { 'min.insync.replicas': String(count) } }]);
}

export function failsBroker(settings: Settings): boolean {
  return saleFaults(settings).some(
    (each) => victimOf(each) === 'broker' && !(each.type === 'broker' && each.fault.type === 'add-partitions'),
  );
}

const SHARES = {
  declined: 'declineShare',
  challenged: 'challengeShare',
  lost: 'lostResponseShare',
  errors: 'serverErrorShare',
  'late-webhooks': 'lateWebhookShare',
  'doubled-webhooks': 'doubledWebhookShare',
  'missing-webhooks': 'missingWebhookShare',
} as const;

type ShareName = keyof typeof SHARES;

/** Any setting or fault of the provider selects the simulated one, because the in-process simulator has none. */
export function providerOf(settings: Settings): Settings['provider'] {
  const isChanged =
    Object.values(simulatorSettingsOf(settings)).some(Boolean) || /provider|simulator/.test(settings.fault);
  return isChanged ? 'simulated' : settings.provider;
}

/** Throws a `CommandError` for settings that do not fit together. */
export function simulatorSettingsOf(settings: Settings): Partial<SimulatorSettings> {
  const { 'provider-latency': latencyMs, 'provider-p99': latencyP99Ms, 'provider-faults': faults } = settings;
  if (latencyP99Ms > 0 && latencyP99Ms < latencyMs) {
    throw new CommandError(`--provider-p99 ${latencyP99Ms} is below the median, --provider-latency ${latencyMs}.`);
  }
  const names = Object.keys(SHARES) as ShareName[];
  const shares: Partial<Record<ShareName, number>> =
    faults.toLowerCase() === 'none' ? {} : parseShares('--provider-faults', faults, names);
  return {
    latencyMs,
    latencyP99Ms,
    rateLimit: settings['provider-limit'],
    // Without them, only challenges would cause webhooks.
    webhooksForRequests: Object.keys(shares).some((name) => name.endsWith('webhooks')),
    ...Object.fromEntries(names.map((name) => [SHARES[name], shares[name] ?? 0])),
  };
}

/** What a running shop can change. It can only stop workers, so the cells with the most workers come first. */
const SWITCHABLE = new Set(['partitions', 'workers', 'key', 'acks', 'work-per-seat', 'replica-distance', 'rate']);
/** These leave nothing behind in the shop, except that other brokers lead. */
const HARMLESS_FAULTS = new Set(['kill-leader', 'hold-followers', 'hold-follower', 'slow-followers']);
/** Each audit reads all orders of the shop. */
const MAX_ORDERS = 50_000;

/**
 * Whether the cells of a run can take turns in one shop, which saves most of their time. Only for simulated waiting,
 * because CPU time and speeds would depend on the earlier sales.
 */
export function sharesShop(cells: readonly Settings[]): boolean {
  const [first] = cells;
  if (first === undefined || cells.length < 2 || !hasWaiting(cells)) return false;
  const isAlike = (settings: Settings): boolean =>
    Object.keys({ ...first, ...settings }).every(
      (name) => SWITCHABLE.has(name) || settings[name as keyof Settings] === first[name as keyof Settings],
    );
  return (
    cells.every((settings) => isAlike(settings) && ['seat', 'event'].includes(settings.key)) &&
    first.service === undefined &&
    first.profile === 'constant' &&
    first.mode === 'async' &&
    first.web === 'off' &&
    saleFaults(first).every((each) => each.type === 'broker' && HARMLESS_FAULTS.has(each.fault.type)) &&
    sum(cells.map(({ rate, seconds }) => Number(rate) * seconds)) <= MAX_ORDERS &&
    externalServices().brokers === undefined
  );
}
