/** The faults of a sale: those of the brokers, and those of the other processes. Pure. */
import { type NamedFault, namedFaultTraits } from '../../faults/index.ts';
import { CommandError } from '@seatlog/runtime';
import { brokerFaults } from '../../broker/produce/broker-faults.ts';
import { type FaultStep, parseDuration, parseFault } from '../../run/plan/fault-steps.ts';
import { unknownName } from '../../run/plan/matrix.ts';
import type { Settings } from '../../run/plan/settings.ts';
import { parseMix, profiles } from '../buyers/profiles.ts';

type ProcessAction = 'kill' | 'pause' | 'stop' | 'flush' | 'outage' | 'stall';
type Action =
  | { readonly type: 'broker'; readonly fault: NamedFault }
  | { readonly type: ProcessAction; readonly process: string; readonly forMs?: number };

/** `atMs` is the earliest start, since the start of the measurement. `name` is the step without its time. */
export type SaleFault = Action & {
  readonly name: string;
  readonly atMs: number;
  /** It repeats the previous fault, as in `kill-worker:5`, for as long as the sale lasts. */
  readonly isRepetition?: true;
};

/** A sale writes too little to put a follower megabytes behind, so it holds followers for a time. */
const DEFAULT_HOLD = '1s';
const DEFAULT_PAUSE = '5s';
const MAX_DOWN_MS = 600_000;
/** No test lasts longer. */
const MAX_FAULT_MS = 24 * 3_600_000;

/** The faults of other processes than the brokers: what happens to which one, and a sentence for people. */
export const processFaults: Readonly<Record<string, readonly [ProcessAction, process: string, sentence: string]>> = {
  'kill-worker': ['kill', 'reservation-worker', 'The worker that writes orders to the database crashes, and restarts.'],
  'kill-api': ['kill', 'booking-api', 'The booking API crashes with requests in flight, and restarts.'],
  'kill-relay': ['kill', 'outbox-relay', 'The relay that publishes captures and refunds crashes, and restarts.'],
  'kill-redis': ['kill', 'redis', 'Redis, which has the seat locks, crashes and restarts.'],
  'kill-provider': ['kill', 'payment-simulator', 'The payment provider crashes, and restarts.'],
  'provider-outage': ['outage', 'payment-simulator', 'The payment provider refuses all requests for a while.'],
  'flush-redis': ['flush', 'redis', 'Redis loses all seat locks.'],
  'stall-postgres': ['stall', 'postgres', 'A lock in the database blocks all writes of orders for a while.'],
  'stop-postgres': ['stop', 'postgres', 'The database shuts down, and restarts.'],
};

/** The processes of a user's own service that stand for those of the shop. */
const OF_SERVICE: Readonly<Record<string, string>> = {
  'reservation-worker': 'worker',
  'booking-api': 'api',
  'outbox-relay': 'relay',
};
/** Throws a `CommandError` for faults that are unknown or do not fit the other settings. */
export function saleFaults(settings: Settings): readonly SaleFault[] {
  const durationMs = settings.seconds * 1000;
  let previousMs = 0;
  // Buyers who queue and shop stay for longer than they take to arrive, so the end of their sale is not known yet.
  const latestMs = profiles[settings.profile].queues ? MAX_FAULT_MS : durationMs;
  const faults = parseFault(settings.fault, latestMs).flatMap((step) => {
    const actions = actionsOf(step, settings);
    const isOfBrokers = actions[0]?.type === 'broker';
    // Without a time of its own, a fault of the brokers follows the previous one.
    const firstMs = step.atMs ?? (isOfBrokers && previousMs > 0 ? previousMs : durationMs / (actions.length + 2));
    if (isOfBrokers) previousMs = firstMs;
    const intervalMs = (firstMs < durationMs ? durationMs - firstMs : durationMs) / (actions.length + 1);
    const name = step.argument === null || actions.length > 1 ? step.name : `${step.name}:${step.argument}`;
    return actions.map((action, index) => ({
      ...action,
      name,
      atMs: firstMs + index * intervalMs,
      ...(index > 0 && !isOfBrokers && { isRepetition: true as const }),
    }));
  });
  return faults.sort((a, b) => a.atMs - b.atMs);
}

/**
 * Fans buy long after they arrive, so a fault without a time waits for the middle of their sale. Returns how many of them
 * have bought by then, or undefined if the faults follow the clock.
 */
export function buyersBeforeFault({ profile, fault, mix, rate, seconds }: Settings, seats: number): number | undefined {
  if (profile !== 'fans' || fault === 'none' || parseFault(fault).some(({ atMs }) => atMs !== null)) return undefined;
  const { leaving, pairs } = parseMix(mix);
  return Math.min(Number(rate) * seconds * (1 - leaving), seats / (1 + pairs)) / 2;
}

function actionsOf({ name, argument }: FaultStep, settings: Settings): readonly Action[] {
  if (name === 'kill' || name === 'pause') return [namedProcessAction(name, argument, settings)];
  const isOfService = settings.service !== undefined;
  const known = Object.hasOwn(processFaults, name) ? processFaults[name] : undefined;
  if (isOfService && known?.[1] === 'payment-simulator' && settings.provider !== 'simulated')
    throw new CommandError(`The fault ${name} needs the simulated provider. Add "payments: true" to the study.`);
  if (known !== undefined) {
    const own = isOfService ? OF_SERVICE[known[1]] : undefined;
    const action = own ? namedProcessAction('kill', own, settings) : { type: known[0], process: known[1] };
    if (/^[1-9]\d{0,2}$/.test(argument ?? '1')) return Array.from({ length: Number(argument ?? 1) }, () => action);
    throw new CommandError(`The argument of ${name} is a number of times from 1 to 999, not ${argument}.`);
  }
  if (!Object.hasOwn(namedFaultTraits, name))
    throw unknownName('fault', name, ['kill', 'pause', ...Object.keys({ ...processFaults, ...namedFaultTraits })]);
  const isHold = name === 'hold-followers' || name === 'hold-follower';
  if (isHold && /b$/i.test(argument ?? ''))
    throw new CommandError(`In a sale, the argument of ${name} is a time such as ${DEFAULT_HOLD}, not ${argument}.`);
  const hold = isHold ? { holdMs: parseDuration(argument ?? DEFAULT_HOLD) } : {};
  const fault = argument === null || isHold ? name : `${name}:${argument}`;
  return brokerFaults({ ...settings, fault }).map((one) => ({ type: 'broker', fault: { ...one, ...hold } }));
}

/** `argument` is the name of a process, and perhaps a time, as in `redis:5s`. */
function namedProcessAction(name: 'kill' | 'pause', argument: string | null, settings: Settings): Action {
  const names = processNames(settings);
  const [process = '', length = name === 'pause' ? DEFAULT_PAUSE : '0s', ...others] = argument?.split(':') ?? [];
  if (!names.includes(process) || others.length > 0)
    throw new CommandError(
      `Cannot ${name} ${argument ?? 'without a process'}. Available processes: ${names.join(', ')}.`,
    );
  const forMs = parseDuration(length);
  if (forMs <= MAX_DOWN_MS) return { type: name, process, forMs };
  throw new CommandError(`A process can be away for at most ${MAX_DOWN_MS / 60_000} minutes, not ${length}.`);
}

/** The first process of a service has no number. */
export const instanceNames = (service: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => (index === 0 ? service : `${service}-${index + 1}`));

/** Returns each process of a user's own service, and the name of its command. */
export const serviceProcesses = ({
  service = '',
  workers,
  apis,
}: Settings): (readonly [name: string, command: string])[] =>
  (service.match(/\S+/g) ?? []).flatMap((command) =>
    instanceNames(command, command === 'worker' ? workers : command === 'api' ? apis : 1).map(
      (name) => [name, command] as const,
    ),
  );

function processNames(settings: Settings): readonly string[] {
  const { apis, brokers, workers, web, crowd, service } = settings;
  const ofBrokers = Array.from({ length: brokers }, (_, index) => `broker-${index + 1}`);
  if (service !== undefined) {
    const servers = ['postgres', 'redis', ...(settings.provider === 'simulated' ? ['payment-simulator'] : [])];
    return [...ofBrokers, ...serviceProcesses(settings).map(([name]) => name), ...servers];
  }
  return [
    ...ofBrokers,
    ...instanceNames('reservation-worker', workers),
    ...instanceNames('booking-api', apis),
    ...['outbox-relay', 'fulfilment', 'postgres', 'redis', 'payment-simulator'],
    ...(crowd === 'on' ? ['event-statistics'] : []),
    ...(web === 'on' ? ['seat-projector', 'console'] : []),
  ];
}

/** Returns the name of the affected process, or `broker` for any broker. */
export function victimOf(fault: SaleFault): string {
  return fault.type === 'broker' || fault.process.startsWith('broker-') ? 'broker' : fault.process;
}

/** If one cell needs a feature of the cluster, all cells get it, so that they can be compared. */
export function needs(cells: readonly Settings[], feature: 'proxies' | 'separate-controller'): boolean {
  return cells
    .flatMap(saleFaults)
    .some((each) => each.type === 'broker' && namedFaultTraits[each.fault.type].needs.includes(feature));
}
