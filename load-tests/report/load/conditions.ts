/** Says under which conditions a test ran, and which of them disturbed it. Pure. */
import type { LoadPlan } from '../../run/plan/load-plan.ts';
import type { Plan } from '../../run/plan/plan.ts';
import type { Settings } from '../../run/plan/settings.ts';
import { MAX_OTHERS_SHARE, machineSigns } from '../../run/machine/noise-signs.ts';
import type { Attempt, Run } from '../../run/run-folder/attempt.ts';
import { limitOf } from '../../run/statistics/load-figures.ts';
import {
  capitalize,
  describeMachine,
  formatMs,
  formatNumber,
  formatPercent,
  listOf,
  plural,
  simulatedIn,
} from '../labels.ts';

/** A generator that is later than this no longer offers the planned arrivals. */
const MAX_GENERATOR_DELAY_MS = 100;
const MAX_START_DELAY_MS = 500;
const MIN_P99_SAMPLES = 1000;

const present = (texts: readonly (string | false | null | undefined)[]): string[] =>
  texts.filter((text) => typeof text === 'string');

/** Compares the share as it is printed, so that 10 % is never above a limit of 10 %. */
const isBusy = (othersShare: number): boolean => Math.round(100 * othersShare) / 100 > MAX_OTHERS_SHARE;

/** Beside a running shop, the test cannot tell that shop from other programs. */
export function disturbancesOf({ target }: LoadPlan, attempt: Attempt): string[] {
  const { machine, counts, generatorDelayP99Ms: delayMs = 0 } = attempt;
  const { standstillMs = 0, lateStartMs = 0, heldBackBuyers = 0, connectionLimit = 0 } = attempt.figures;
  const notSent = attempt.buyers?.notSent ?? 0;
  const signs = new Map(machine ? machineSigns(machine, []) : []);
  const othersShare = machine?.othersShare ?? 0;
  const others = signs.delete('others') && target === undefined && isBusy(othersShare) && formatPercent(othersShare);
  return present([
    others &&
      `Other programs used ${others} of the machine, and the limit for a quiet one is ${formatPercent(MAX_OTHERS_SHARE)}.`,
    ...signs.values().map((sign) => `${capitalize(sign)}.`),
    standstillMs > 0 && `The test itself did not run for ${formatMs(standstillMs)}, as on a machine that sleeps.`,
    Math.round(delayMs) > MAX_GENERATOR_DELAY_MS &&
      `The generator was ${formatMs(delayMs)} late (p99), and the limit is ${formatMs(MAX_GENERATOR_DELAY_MS)}.`,
    lateStartMs > MAX_START_DELAY_MS && `A generator began ${formatMs(lateStartMs)} after --start-at.`,
    notSent > 0 &&
      `The generator could not send ${formatNumber(notSent)} of ${plural(counts.offered, 'buyer')}. That is its own limit, so they are in no other figure.`,
    heldBackBuyers > 0 &&
      `${formatNumber(heldBackBuyers)} of ${plural(counts.offered, 'buyer')} found all ${plural(connectionLimit, 'connection')} of the generator in use.`,
  ]);
}

/** Says how many of several tests were disturbed, and how the one on the busiest machine was. Empty if none was. */
export function disturbancesOfAll(runs: readonly Run[]): string[] {
  const tests = runs.flatMap(({ plan: { load }, attempts }) =>
    attempts.map((one) => ({ share: one.machine?.othersShare ?? 0, texts: load ? disturbancesOf(load, one) : [] })),
  );
  const disturbed = tests.filter(({ texts }) => texts.length > 0).sort((a, b) => b.share - a.share);
  const [worst, ...others] = disturbed;
  if (worst === undefined || tests.length === 1) return worst?.texts ?? [];
  const count = `${disturbed.length} of ${tests.length} tests ${others.length > 0 ? 'were' : 'was'} disturbed`;
  return [
    `${count}, so do not rely on the speeds. ${others.length > 0 ? 'In one of them: ' : ''}${worst.texts.join(' ')}`,
  ];
}

export function conditionsOf(plan: Plan, settings: Settings, attempt: Attempt): string[] {
  const { load, notes, seed, fingerprint } = plan;
  const simulated = simulatedIn({ plan: { ...plan, cells: [{ cell: attempt.cell, settings }] }, attempts: [attempt] });
  const count = attempt.latencyMs.fromSchedule?.count ?? 0;
  const { held, broken } = limitOf(attempt);
  const step = broken ?? held;
  return present([
    buyersText(settings, attempt.spike !== undefined),
    shopText(load?.target, settings, attempt),
    simulated && `Simulated: ${simulated}.`,
    providerText(settings),
    checkText(attempt, settings),
    attempt.buyers === undefined &&
      'This test did not record the outcome of each buyer, so its times count only accepted orders.',
    attempt.timeline === undefined &&
      'This test did not record its members, or events of the brokers and the database.',
    settings.profile === 'page' &&
      settings.think > 0 &&
      `Buyers think for up to ${formatMs(2 * settings.think)} before they pay. The time of selling leaves that out.`,
    step &&
      `The phases, the members and the timeline are those of the step with ${plural(step.offeredPerSecond, 'buyer')} per second.`,
    count > 0 && count < MIN_P99_SAMPLES && `A p99 is rough with fewer than ${formatNumber(MIN_P99_SAMPLES)} orders.`,
    ...notes,
    usageText(load?.target, attempt),
    `${load?.target ? 'The buyers' : `The ${settings.service === undefined ? 'shop' : 'service'} and the buyers`} ran on ${describeMachine(fingerprint)}. The seed was ${seed}.`,
  ]);
}

/** Also the first line of the progress. `hasRetries` is false for a stored spike whose buyers did not retry. */
export function buyersText(settings: Settings, hasRetries: boolean): string {
  const { profile, crowd, patience, service } = settings;
  const retries = `Each waits for Retry-After, repeats the request, and tries another seat after a taken one, for up to ${patience} s.`;
  if (hasRetries && service === undefined)
    return `Buyers: a spike with the profile ${profile}, each on a connection of their own. ${retries}`;
  if (hasRetries)
    return `Buyers: a spike through the driver. ${retries} A tenth compete for a seat, and a tenth repeat their request.`;
  if (service !== undefined)
    return `Buyers: each sends one order through the driver, and retries for ${patience} s. A tenth compete for a seat, and a tenth repeat their request.`;
  if (profile === 'fans') return 'Buyers: fans, who do what a browser does.';
  const kind = profile === 'constant' ? 'who send one order each' : 'without pages, files or the live map';
  const connections =
    crowd === 'on' ? ` Each has a connection of their own, and waits ${patience} s for a response.` : '';
  return `Buyers: profile ${profile}, ${kind}.${connections}`;
}

function shopText(target: string | undefined, settings: Settings, { shop, members, fault }: Attempt): string {
  const isShop = settings.service === undefined;
  if (target !== undefined && !isShop) return `Service: ${target}.`;
  if (target !== undefined) {
    const acks = shop?.acks.length ? `acks=${shop.acks.join(', then ')}` : 'acks unknown';
    return `Shop: ${target}, ${acks}, ${shop?.partitions ? plural(shop.partitions, 'partition') : 'partitions unknown'}.`;
  }
  // With `BROKERS`, the shop has brokers that the settings do not describe.
  const brokers = Math.max(settings.brokers, members?.brokers.length ?? 0);
  const parts = [
    `acks=${settings.acks}`,
    settings.brokers > 1 && `min.insync.replicas=${settings['min-isr']}`,
    fault?.spans && settings.brokers > 1 && `a session timeout of ${formatMs(settings['session-timeout'])}`,
    plural(settings.partitions, 'partition'),
    plural(settings.workers, 'worker'),
    (isShop || settings.apis > 1) && plural(settings.apis, 'API'),
    isShop && plural(brokers, 'broker'),
  ];
  if (!isShop) return `Service: the commands of the study, which were started for ${present(parts).join(', ')}.`;
  return `Shop: a temporary one, which began with ${present(parts).join(', ')}.`;
}

function providerText(settings: Settings): string | false {
  const { 'provider-latency': latencyMs, 'provider-p99': p99Ms, 'provider-limit': limit } = settings;
  const parts = present([
    latencyMs > 0 && `a latency of ${formatMs(latencyMs)}`,
    p99Ms > 0 && `a p99 of ${formatMs(p99Ms)}`,
    limit > 0 && `a limit of ${plural(limit, 'request')} per second`,
    /=/.test(settings['provider-faults']) && `the faults ${settings['provider-faults']}`,
  ]);
  return parts.length > 0 && `Payment provider: simulated, with ${listOf(parts, 'and')}.`;
}

function checkText({ check, verdict }: Attempt, { service, provider }: Settings): string | false {
  const orders = plural(verdict.lost?.examined ?? 0, 'order');
  const books = provider === 'simulated' ? ", and of the provider's books" : '';
  if (check !== undefined && service !== undefined)
    return `Check: through the driver, of the status of ${orders}${books}. A time to the ticket includes the wait for the next poll.`;
  if (check === 'outside')
    return `Check: from outside only, of the final state of ${orders}, their seats, and the seat map.`;
  return check === 'full' && 'Check: a full audit of all orders of the shop in PostgreSQL, Redis and the log.';
}

function usageText(target: string | undefined, { figures: { machineShare }, machine }: Attempt): string | false {
  const others = target === undefined ? (machine?.othersShare ?? null) : null;
  const shares = present([
    machineShare !== undefined && `The cores were busy ${formatPercent(machineShare)} of the time.`,
    others !== null && !isBusy(others) && `Other programs used ${formatPercent(others)} of the machine.`,
  ]);
  return shares.length > 0 && shares.join(' ');
}
