/** Decides what limited a sale. Pure. */
import type { Bottleneck, Failure, Measurement } from '../../engine/run-folder/attempt.ts';
import { loadReaders } from '../../engine/statistics/load-figures.ts';
import { sum } from '../../engine/statistics/sum.ts';
import { NOT_SENT } from './failures.ts';

/** Share of a core, or of the machine, at which it is the limit. */
const FULL = 0.85;
const LATE_GENERATOR_MS = 100;
/** Fewer failures do not explain a result. */
const MIN_FAILED_SHARE = 0.005;
const MIN_QUEUED_SHARE = 0.1;

export interface Usage {
  /** By process, in its busiest seconds. Contains only the generator if the shop runs elsewhere. */
  readonly peakCores: ReadonlyMap<string, number>;
  /** Of this machine. */
  readonly cores: number;
  readonly connections: number;
  /** Requests per second that the payment provider allows, if the lab has set that. */
  readonly providerLimit?: number;
}

type Load = Pick<Measurement, 'counts' | 'latencyMs' | 'failures' | 'figures' | 'seconds' | 'generatorDelayP99Ms'>;

/** The cores of each process of the shop, the busiest first. */
type Processes = readonly (readonly [name: string, cores: number])[];

const percent = (share: number): string => `${Math.round(share * 100)} %`;

export function findBottleneck(load: Load, usage: Usage): Bottleneck {
  const shop = [...usage.peakCores].filter(([name]) => name !== 'generator').sort(([, a], [, b]) => b - a);
  const main = loadReaders.failedShare(load) >= MIN_FAILED_SHARE ? load.failures?.[0] : undefined;
  const queued = load.figures['queuedBuyers'] ?? 0;
  const found =
    lateGenerator(load, usage, shop) ?? failingService(main) ?? fullProvider(load, usage) ?? fullCpu(usage, shop);
  if (found !== null) return found;
  if (main?.reason === 'OVERLOADED')
    return { type: 'gate', text: "the booking API's gate, which refuses what it cannot serve in time" };
  if (main !== undefined)
    return { type: 'slow', text: `slow responses, which occupied all ${usage.connections} --connections` };
  if (queued > MIN_QUEUED_SHARE * load.counts.offered)
    return {
      type: 'gate',
      text: `the waiting room, in which ${percent(queued / load.counts.offered)} of the buyers waited`,
    };
  return { type: 'none', text: `none found; ${busiestText(shop)}` };
}

function busiestText([busiest]: Processes): string {
  if (busiest === undefined) return 'the CPU time of the shop is unknown';
  return `the busiest process was ${busiest[0]}, with ${percent(busiest[1])} of a core`;
}

/** A busier process of the shop on the same machine delays the generator too. */
function lateGenerator({ generatorDelayP99Ms = 0 }: Load, { peakCores }: Usage, shop: Processes): Bottleneck | null {
  const cores = peakCores.get('generator') ?? 0;
  if (generatorDelayP99Ms <= LATE_GENERATOR_MS || cores < (shop[0]?.[1] ?? 0)) return null;
  const usage = cores > 0 ? ` and used ${percent(cores)} of a core` : '';
  const remedy = 'give it a machine of its own, or several with --shard';
  return {
    type: 'generator',
    text: `the load generator, which ran ${Math.round(generatorDelayP99Ms)} ms late${usage}; ${remedy}`,
  };
}

function failingService(main: Failure | undefined): Bottleneck | null {
  if (main === undefined || ['OVERLOADED', 'TIMEOUT', NOT_SENT].includes(main.reason)) return null;
  if (main.reason.startsWith('PAYMENT_')) return { type: 'provider', text: 'the payment provider' };
  return { type: 'failure', text: `not the load, but a failure: ${main.explanation}` };
}

/** Nothing fails while the waiting room admits at the provider's pace. An order takes an authorization and a capture. */
function fullProvider(load: Load, { providerLimit = 0 }: Usage): Bottleneck | null {
  if (providerLimit === 0 || 2 * loadReaders.ratePerSecond(load) < FULL * providerLimit) return null;
  return { type: 'provider', text: `the payment provider, at its limit of ${providerLimit} requests per second` };
}

function fullCpu({ peakCores, cores }: Usage, shop: Processes): Bottleneck | null {
  // PostgreSQL can use several cores.
  const [name, used = 0] = shop.find(([one, share]) => one !== 'postgres' && share >= FULL) ?? [];
  if (name !== undefined) return { type: 'cpu', text: `${name}, at its CPU limit (${percent(used)} of a core)` };
  if (shop.length === 0 || sum([...peakCores.values()]) < FULL * cores) return null;
  return { type: 'cpu', text: `this machine, whose ${cores} cores were busy; ${busiestText(shop)}` };
}
