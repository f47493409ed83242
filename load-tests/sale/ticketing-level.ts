/** The ticketing level: buyers against the whole application, with an audit of each sale. */
import { buildApps } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import { checkApiCount, type ExternalServices } from '@seatlog/ticketing-stack';
import type { Plan } from '../run/plan/plan.ts';
import type { Settings } from '../run/plan/settings.ts';
import { FAN_FIGURES } from '../run/run-folder/rehearsal.ts';
import type { Level } from '../run/runner/subject.ts';
import { isSpike, parseMix, profiles, seatsPerOrder } from './buyers/profiles.ts';
import { startGenerator } from './buyers/start-generator.ts';
import { needs, saleFaults, victimOf } from './faults/sale-faults.ts';
import {
  failsBroker,
  MAX_BUYERS,
  providerOf,
  sharesShop,
  SESSION_TIMEOUT_MS,
  changesMinIsr,
  WARM_UP_SHARE,
} from './shop/sale-stack.ts';
import type { SaleShops } from './shop/sale-shops.ts';
import type { ShopAccess } from './trials/target-trial.ts';

/** Starting the system, auditing the sale, and stopping. */
const OVERHEAD_SECONDS = 8;
/** A shared shop starts once. Each cell has its audit. */
const SHARED_SECONDS = { start: 12, startOfWorker: 2, cell: 2.5 };
/** The audit waits until the shop has caught up. */
const AUDIT_AFTER_FAULT_SECONDS = 10;
/** With mode=sync, they share the work per seat. */
const API_CONNECTIONS = 8;

/** Those that a report shows only if a limit names them. */
const figures = [
  ...['seatsSold', 'seatsInSeveralPartitions', 'redeliveredEvents', 'heldBackBuyers'],
  ...['refundsDue', 'repeatedMessages', 'refundsPaid'],
];

/** Without `build`, the sales use the existing build of the apps. `access` is for a plan with a target. */
export function ticketingLevel({ build = true, access = {} }: { build?: boolean; access?: ShopAccess } = {}): Level {
  /** A run builds the apps once, although it can have several subjects. */
  const built = new WeakSet<Plan>();
  return {
    defaults: { key: 'seat', rate: 500, 'session-timeout': SESSION_TIMEOUT_MS },
    figures: [...figures, ...FAN_FIGURES],
    normalize,
    notes,
    estimateSeconds(settings, cells = []) {
      const { start, startOfWorker, cell } = SHARED_SECONDS;
      const startSeconds = start + startOfWorker * Math.max(...cells.map(({ workers }) => workers));
      const overhead = sharesShop(cells) ? startSeconds / cells.length + cell : OVERHEAD_SECONDS + settings.workers;
      return overhead + settings['warm-up'] + saleSeconds(settings);
    },
    // Among cells with the same workers, the fastest comes last, when the processes are warm.
    rankOf: ({ workers, partitions, key }, cells) =>
      sharesShop(cells) ? (key === 'event' ? 1 : Math.min(partitions, workers)) - workers * workers : 0,
    createSubject(context) {
      let sales = 0;
      let shops: SaleShops | undefined;
      return {
        async prepare(settings, seed) {
          const { driver, service, target } = context.plan.load ?? {};
          const needsApps = target === undefined && (driver === undefined || settings.provider === 'simulated');
          if (build && needsApps && !built.has(context.plan)) await buildApps(context.signal, context.onProgress);
          built.add(context.plan);
          // The generator loads its code while the servers start.
          const options = {
            context,
            settings,
            seed,
            generator: startGenerator(isSpike(settings), driver !== undefined),
          };
          try {
            // Other commands of the lab do not need the trials of a sale.
            if (driver !== undefined) {
              const { ServiceStack } = await import('./shop/service-stack.ts');
              const { ServiceTrial } = await import('./trials/service-trial.ts');
              return new ServiceTrial(options, service ? await ServiceStack.open(context, settings, service) : null);
            }
            if (target !== undefined)
              return new (await import('./trials/target-trial.ts')).TargetTrial(options, ++sales, access);
            shops ??= new (await import('./shop/sale-shops.ts')).SaleShops(context);
            return new (await import('./trials/shop-trial.ts')).ShopTrial(options, await shops.open(settings));
          } catch (error) {
            await options.generator[Symbol.asyncDispose]();
            throw error;
          }
        },
        [Symbol.asyncDispose]: async () => shops?.[Symbol.asyncDispose](),
      };
    },
  };
}

/** A sale lasts until its buyers have come, its workers are done, and its faults are over. */
function saleSeconds(settings: Settings): number {
  const { rate, seconds, mix, mode, key, workers, partitions } = settings;
  const parallel = mode === 'sync' ? API_CONNECTIONS : key === 'event' ? 1 : Math.min(workers, partitions);
  const workMs = (Number(rate) * seconds * seatsPerOrder({ mix }) * settings['work-per-seat']) / parallel;
  const faultsMs = saleFaults(settings).map((fault) => fault.atMs + (('forMs' in fault && fault.forMs) || 0));
  const failoverMs = failsBroker(settings) ? settings['session-timeout'] : 0;
  const auditSeconds = faultsMs.length > 0 ? AUDIT_AFTER_FAULT_SECONDS : 0;
  return (Math.max(1000 * seconds, workMs, ...faultsMs) + failoverMs) / 1000 + auditSeconds;
}

function normalize(requested: Settings, external: ExternalServices): Settings {
  const { brokers, guards, profile, rate, seconds } = requested;
  const crowd = profile === 'fans' ? 'on' : requested.crowd;
  const settings: Settings = {
    ...requested,
    crowd,
    'warm-up': profile === 'fans' ? 0 : requested['warm-up'],
    provider: crowd === 'on' ? 'simulated' : providerOf(requested),
    web: crowd === 'on' ? 'on' : requested.web,
    replicas: brokers,
    'min-isr': Math.min(requested['min-isr'], brokers),
    mode: guards === 'all' ? requested.mode : 'sync',
    seats: profile === 'hot-seat' ? 1 : requested.seats,
  };
  if (parseMix(settings.mix).fours > 0 && settings.service === undefined)
    throw new CommandError('--mix fours needs --driver. The buyers of the shop order one seat or two.');
  // Each API of a user's own service has a port of its own.
  if (settings.service === undefined) checkApiCount(settings.apis);
  checkPace(settings);
  checkDates(settings);
  if (settings['replica-distance'] > 0 && brokers === 1)
    throw new CommandError('--replica-distance is the delay between brokers, so it needs --brokers 3.');
  if (settings['work-per-seat'] > 0 && settings.mode === 'sync' && /api/.test(settings.fault))
    throw new CommandError(
      'With mode=sync, a restarted booking API forgets its --work-per-seat. Remove that option or the fault.',
    );
  if (Number(rate) * (seconds + settings['warm-up'] * WARM_UP_SHARE) > MAX_BUYERS) {
    throw new CommandError(`The audit supports at most ${MAX_BUYERS} buyers per sale. Plan a slower or a shorter one.`);
  }
  const ofBrokers = saleFaults(settings).filter((fault) => victimOf(fault) === 'broker');
  if (new Set(ofBrokers.map(({ type }) => type === 'broker')).size > 1) {
    throw new CommandError('A fault of a named broker cannot be combined with the faults of leaders and followers.');
  }
  if (external.brokers !== undefined) checkExternalBrokers(settings);
  return settings;
}

function checkPace(settings: Settings): void {
  if (settings.pace > 0 && !profiles[settings.profile].queues)
    throw new CommandError('A pace needs buyers who wait in a queue. Use --fans, or --profile fans, page or queue.');
}

function checkDates({ dates, profile, seats }: Settings): void {
  if (dates > 1 && profile !== 'fans')
    throw new CommandError('Only fans can buy seats of several events. Use --fans, or --profile fans.');
  if (seats > 0 && seats < dates)
    throw new CommandError('The dates share the seats, so there cannot be fewer --seats than --dates.');
}

function checkExternalBrokers(settings: Settings): void {
  const flag =
    (saleFaults(settings).map(victimOf).includes('broker') && `--fault ${settings.fault}`) ||
    (settings['replica-distance'] > 0 && '--replica-distance') ||
    (changesMinIsr(settings) && '--min-isr') ||
    (settings['session-timeout'] !== SESSION_TIMEOUT_MS && '--session-timeout');
  if (flag) throw new CommandError(`${flag} needs a server that the test starts. Remove it, or unset BROKERS.`);
}

function notes(cells: readonly Settings[]): readonly string[] {
  const all = cells.flatMap((settings) => [
    settings.mode === 'sync' &&
      'With mode=sync, the booking API writes the rows itself. Only refunds and the ledger of the simulated payments use the brokers.',
    settings.mode === 'sync' &&
      settings['work-per-seat'] > 0 &&
      'With mode=sync, the 8 database connections of the API share the work per seat. --workers 8 --partitions 8 gives mode=async as many.',
    settings.provider === 'simulated' &&
      'The simulated payment provider runs on the same machine, and its CPU time counts.',
    settings.guards !== 'all' &&
      'With guards=index or none, neither the seat lock nor the booking rules reject a sold seat.',
  ]);
  const proxies =
    needs(cells, 'proxies') &&
    'All traffic goes through proxies, so the speeds cannot be compared with those of other runs.';
  const ofPartitions =
    new Set(cells.map(({ partitions }) => partitions)).size > 1
      ? ' Fewer partitions are the first ones of its topic.'
      : '';
  const sharing = sharesShop(cells) && `The tests share one shop, one after the other.${ofPartitions}`;
  return [...new Set([...all, proxies, sharing])].filter((note) => note !== false);
}
