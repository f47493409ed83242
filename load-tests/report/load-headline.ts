/** The first two lines of the report of a load test: what happened, and why. */
import type { LoadPlan, Threshold } from '../engine/plan/load-plan.ts';
import { type Attempt, type Cause, type Failure, isBrokerOutage, type Run } from '../engine/run-folder/attempt.ts';
import type { FoundPace, Rehearsal } from '../engine/run-folder/rehearsal.ts';
import { isConfirmedRateSmoothed } from '../engine/statistics/attempt-figures.ts';
import { causeSentences } from '../engine/statistics/cause-sentences.ts';
import { hasFigures, judgeThresholds, limitOf, loadReaders, mainAttempt } from '../engine/statistics/load-figures.ts';
import { allTakenText } from '../engine/statistics/numbers.ts';
import { faultLabel, saleLabel, formatMs, formatNumber, formatPercent, formatValue, listOf, plural } from './labels.ts';
import { refusalCostSentence } from './refusal-cost.ts';
import { foundPaceHeadline } from './pace-answer.ts';
import { fanTroubles, raceSentence, saleSentences } from './rehearsal-answer.ts';
import type { Headline } from './sentences.ts';

/** Below this share of failed buyers or requests, a test still counts as clean. */
const NOTABLE_FAILED_SHARE = 0.01;

/** From this share on, the buyers who got nothing matter more than the wait of the others. */
const LEADING_FAILED_SHARE = 0.1;
/** Below this share of buyers who had to wait for a connection, the shop still had the planned load. */
const NOTABLE_HELD_BACK_SHARE = 0.01;
const SLOW_RESPONSE_MS = 1000;
/** If the selling outlasts the arrivals by more than this share, the rates differ from those of the progress lines. */
const NOTABLE_OVERRUN_SHARE = 0.03;
/** After a fault, the report names a pause of the confirmations from this length on. */
const NOTABLE_PAUSE_MS = 500;
/** The table of failures has the others. */
const MAX_NAMED_FAILURES = 3;

/** The failures without any response. */
const SILENT_REASONS = ['TIMEOUT', 'NO_RESPONSE', 'CONNECTION_REFUSED', 'GENERATOR_LIMIT'];

const BROKEN = 'That is a broken guarantee, which no load and no busy machine may cause.';

const lossCauses: Readonly<Record<string, string>> = {
  '0': 'With acks=0, the shop accepts an order before any broker has it.',
  '1': 'With acks=1, the shop accepts an order that only the leader has, so the order is lost if that broker fails.',
};

const were = (count: number, noun: string): string => `${plural(count, noun)} ${count === 1 ? 'was' : 'were'}`;
const join = (...sentences: readonly string[]): string => sentences.filter((text) => text !== '').join(' ');

export function thresholdText({ name, operator, limit, value }: Threshold & { readonly value: number | null }): string {
  const side = { '<': 'below', '<=': 'at most', '>': 'above', '>=': 'at least' }[operator];
  const found = value === null ? 'not measured' : formatValue(name, value);
  return `${saleLabel(name)} ${name.startsWith('failed') ? 'are' : 'is'} ${found}, and should be ${side} ${formatValue(name, limit)}`;
}

/** Returns the kinds of damage that the checks have found, the worst first. */
export function damagesOf({ verdict, shop }: Attempt) {
  const damage = (type: keyof typeof verdict, noun: string, what: string) => {
    const { found, examples = [] } = verdict[type] ?? {};
    return found ? [{ type, clause: `${were(found, noun)} ${what}`, example: examples[0] }] : [];
  };
  const acks = shop?.acksOfLost.map((value) => `acks=${value}`) ?? [];
  return [
    ...damage('oversold', 'seat', 'sold twice'),
    ...damage('lost', 'accepted order', acks.length === 0 ? 'lost' : `lost with ${listOf(acks, 'and')}`),
    ...damage('duplicated', 'event', 'duplicated'),
    ...damage('reordered', 'event', 'applied out of order'),
  ];
}

/** Returns a sentence for each thing that must not happen. */
export function failedChecks(attempt: Attempt): string[] {
  const damages = damagesOf(attempt).map(({ clause, example }) => (example ? `${clause}: ${example}.` : `${clause}.`));
  return [...damages, ...attempt.violations];
}

/** Continues a sentence about buyers. Without a known reason it gives none. */
function reasonsText([first, second]: readonly Failure[]): string {
  if (first === undefined) return '';
  if (second === undefined) return `: ${first.explanation}`;
  return `. For ${formatNumber(first.count)} of them, ${first.explanation}, and for ${formatNumber(second.count)}, ${second.explanation}`;
}

/** Empty if nothing failed. Every headline has it, so that no other finding hides a refusal. */
function refusalSentence(attempt: Attempt): string {
  // A fan fails if the ticket of a lost order never comes. The headline names that loss, and no refusal has caused it.
  const lost = attempt.rehearsal ? (attempt.verdict.lost?.found ?? 0) : 0;
  const buyers = loadReaders.failedBuyers(attempt) - lost;
  const [main] = attempt.failures ?? [];
  // Runs of earlier releases know only why requests have failed.
  const reasons = attempt.buyerFailures?.length ? attempt.buyerFailures : (attempt.failures ?? []);
  const because = (some: readonly Failure[]): string =>
    reasonsText(reasons === attempt.buyerFailures ? some : some.slice(0, 1));
  const unanswered = attempt.figures['noResponseBuyers'] ?? 0;
  const some = (count: number): string => {
    const share = count / attempt.counts.offered;
    return `${formatNumber(count)} of ${plural(attempt.counts.offered, 'buyer')} (${share < 0.01 ? 'under 1 %' : formatPercent(share)})`;
  };
  if (unanswered > 0) {
    const isSilence = ({ reason }: Failure) => SILENT_REASONS.includes(reason);
    const others = buyers - unanswered;
    const silences = reasons.filter(isSilence);
    const why = (silences[0]?.reason ?? 'TIMEOUT') === 'TIMEOUT' ? ' in time' : because(silences);
    return join(
      `${some(unanswered)} got no response${why}.`,
      others > 0 ? `Another ${formatNumber(others)} failed${because(reasons.filter((one) => !isSilence(one)))}.` : '',
    );
  }
  if (buyers > 0) return `${some(buyers)} failed${because(reasons)}.`;
  return main === undefined ? '' : `${plural(loadReaders.failed(attempt), 'request')} failed: ${main.explanation}.`;
}

function requestSentence(attempt: Attempt): string {
  const [main, ...others] = attempt.failures ?? [];
  if (main === undefined) return 'No request failed.';
  const retries = loadReaders.failedBuyers(attempt) === 0 ? ' No buyer gave up.' : '';
  const counts = [main, ...others]
    .slice(0, MAX_NAMED_FAILURES)
    .map(({ count, reason }, index) =>
      index === 0 ? `${plural(count, 'request')} failed with ${reason}` : `${formatNumber(count)} with ${reason}`,
    );
  const hasUndecided = [main, ...others].some(({ reason }) => reason === 'PAYMENT_UNDECIDED');
  const undecided = hasUndecided ? ' PAYMENT_UNDECIDED stands for the last request of each buyer who gave up.' : '';
  return `${listOf(counts, 'and')}.${undecided}${retries}`;
}

/** A decline is no failure, but it explains why the shop accepted fewer orders than buyers came. */
function declinedSentence({ counts, failures = [] }: Attempt): string {
  const failed = failures.find(({ reason }) => reason === 'PAYMENT_FAILED')?.count ?? 0;
  const count = (counts.refused['PAYMENT_DECLINED'] ?? 0) - failed;
  return count > 0 ? `${were(count, 'card')} declined.` : '';
}

function faultSentence({ fault }: Attempt): string {
  const label = fault && faultLabel(fault.name).replace(/^(?!Redis)[A-Z](?=[a-z ]+\b)/, (first) => first.toLowerCase());
  return label ? `Fault: ${label}.` : '';
}

const causesOf = (attempt: Attempt): string => join(faultSentence(attempt), causeSentences(attempt.bottleneck, true));

/** The time until the last accepted order, if that is notably longer than the time in which the buyers arrived. */
export function overlongSellingMs({ figures: { sellingMs = 0 }, seconds, steps }: Attempt): number | undefined {
  return steps === undefined && sellingMs > (1 + NOTABLE_OVERRUN_SHARE) * 1000 * seconds ? sellingMs : undefined;
}

function rateSentence(attempt: Attempt): string {
  const confirmed = loadReaders.confirmedPerSecond(attempt);
  const accepted = `The shop accepted ${plural(loadReaders.ratePerSecond(attempt), 'order')} per second`;
  const buyers = `from ${plural(attempt.counts.offered / attempt.seconds, 'buyer')} per second`;
  const p99 = `with a p99 of ${formatMs(loadReaders.p99Ms(attempt) ?? 0)}`;
  const smoothing = isConfirmedRateSmoothed(attempt) ? ' (a smoothed rate)' : '';
  const confirmations =
    confirmed === undefined ? '' : `, and confirmed ${formatNumber(confirmed)} per second${smoothing}`;
  const sellingMs = overlongSellingMs(attempt);
  const period =
    sellingMs === undefined ? '' : `The shop's rates are for the ${formatMs(sellingMs)} until its last accepted order.`;
  return join(`${accepted} ${buyers}, ${p99}${confirmations}.`, period);
}

/** Empty unless a fault paused the confirmations too briefly to count as a cause. */
function pauseSentence({ fault, bottleneck, figures: { stallMs = 0 } }: Attempt): string {
  if (fault === undefined || bottleneck?.type !== 'none' || stallMs < NOTABLE_PAUSE_MS) return '';
  return `The confirmations paused for ${formatMs(stallMs)}, and the workers caught up afterwards.`;
}

/** Empty unless the generator offered the shop less than the plan says. */
function offerSentence({ counts, figures, seconds }: Attempt, isCrowd: boolean): string {
  const { heldBackBuyers: heldBack = 0, connectionLimit = 0 } = figures;
  if (heldBack === 0 || (counts.dropped === 0 && heldBack < NOTABLE_HELD_BACK_SHARE * counts.offered)) return '';
  const effect =
    counts.dropped === 0
      ? 'so they reached the shop late'
      : `so the shop was offered only ${formatNumber(counts.started / seconds)} of ${plural(counts.offered / seconds, 'buyer')} per second`;
  const remedy = isCrowd
    ? 'raise `ulimit -n` and the range of local ports, or use several machines with `--shard`'
    : '`--crowd` removes that limit';
  return `The limit of ${plural(connectionLimit, 'connection')} held back ${formatNumber(heldBack)} of ${plural(counts.offered, 'buyer')}, ${effect} (${remedy}).`;
}

/** Empty unless the settings allowed the fault to lose orders, and it lost none. */
function luckSentence({ fault, verdict: { lost }, shop, figures }: Attempt): string {
  const [acks = ''] = shop?.acks ?? [];
  if (fault === undefined || lost?.found !== 0 || lost.expected === 'none' || !(acks in lossCauses)) return '';
  const reason = figures['queuedBuyers']
    ? 'The queue stores its places with acks=all, so orders from a queue wait for the followers too.'
    : 'The followers happened to have every accepted order.';
  return join(`This test does not show that acks=${acks} is safe.`, reason, lossCauses[acks] ?? '');
}

export function loadHeadline(load: LoadPlan, summary: Pick<Run, 'plan' | 'attempts'>): Headline {
  const attempt = mainAttempt(summary);
  const result = resultHeadline(load, attempt);
  if (attempt?.bottleneck?.cause === 'standstill' && failedChecks(attempt).length === 0) {
    const { text, remedy } = attempt.bottleneck;
    return {
      type: result.type === 'clean' ? 'unknown' : result.type,
      text: `This test does not show the speed of the shop, because of ${text}.`,
      detail: remedy?.text ?? '',
    };
  }
  const headline = { ...result, detail: join(result.detail, attempt ? luckSentence(attempt) : '') };
  const isCrowd = summary.plan.cells.find(({ cell }) => cell === attempt?.cell)?.settings.crowd === 'on';
  const offer = attempt === undefined ? '' : offerSentence(attempt, isCrowd);
  if (attempt === undefined || offer === '') return headline;
  // Damage matters more than speed, and the counts of a search also include the steps above its limit.
  if (load.findsLimit || failedChecks(attempt).length > 0) return { ...headline, detail: join(offer, headline.detail) };
  return { ...headline, type: headline.type === 'clean' ? 'unknown' : headline.type, text: join(offer, headline.text) };
}

function resultHeadline(load: LoadPlan, attempt: Attempt | undefined): Headline {
  if (attempt === undefined)
    return {
      type: 'unknown',
      text: 'The load test has no result.',
      detail: 'It was interrupted, or is still running.',
    };
  if (attempt.status === 'failed') {
    const [, cause = '', rest = ''] = /^(.*?(?:\.(?=\s)|$))\s*(.*)$/.exec(attempt.why?.split('\n')[0] ?? '') ?? [];
    const effect = hasFigures(attempt)
      ? 'The sale was measured, but could not be checked.'
      : 'The load test could not run.';
    return { type: 'unexpected', text: cause, detail: join(effect, rest) };
  }
  const [check] = failedChecks(attempt);
  const ofFans = attempt.rehearsal && rehearsalHeadline(load, attempt, attempt.rehearsal);
  if (ofFans) return ofFans;
  if (attempt.counts.acked === 0 && check !== undefined) {
    const detail = `${plural(attempt.counts.offered, 'buyer')} came, and ${plural(loadReaders.failed(attempt), 'request')} failed.`;
    return { type: 'unexpected', text: check, detail: join(detail, causesOf(attempt)) };
  }
  const refusals = refusalSentence(attempt);
  if (load.findsLimit && check === undefined && !attempt.isInterrupted)
    return limitHeadline(attempt, join(causesOf(attempt), refusals, requestSentence(attempt)));
  const { type, text, detail } = check === undefined ? speedHeadline(load, attempt) : failedHeadline(attempt, check);
  const areRefusalsFirst =
    text === troubleOf(attempt) &&
    attempt.bottleneck?.isBehind === true &&
    attempt.bottleneck.type !== 'sold-out' &&
    loadReaders.failedBuyerShare(attempt) >= LEADING_FAILED_SHARE;
  return { type, text: areRefusalsFirst ? join(refusals, text) : join(text, refusals), detail };
}

/** Returns null if something matters more than what the fans saw, such as damage. */
function rehearsalHeadline(load: LoadPlan, attempt: Attempt, rehearsal: Rehearsal): Headline | null {
  const { counts, fault, isInterrupted } = attempt;
  const [trouble, ...others] = fanTroubles(load, attempt, rehearsal);
  // A sale without an order fails one check, which the trouble of the fans explains better.
  const explainedChecks = counts.acked === 0 && trouble !== undefined ? 1 : 0;
  if (isInterrupted || failedChecks(attempt).length > explainedChecks) return null;
  const missed = judgeThresholds(load.thresholds, attempt).find(({ held }) => !held);
  if (rehearsal.foundPace && counts.acked > 0) return searchHeadline(load, attempt, rehearsal.foundPace, trouble);
  const problem = trouble ?? (missed && `A threshold was missed: ${thresholdText(missed)}.`);
  if (problem === undefined && fault?.noEffect !== undefined) return null;
  const [sale = '', end = ''] = saleSentences(attempt, rehearsal);
  const race = raceSentence(attempt);
  const cause = join(race, paceSentences(attempt, problem !== undefined, race !== ''));
  if (problem !== undefined)
    return {
      type: missed || counts.acked === 0 ? 'unexpected' : 'unknown',
      text: problem,
      detail: join(...others, sale, end, cause),
    };
  const detail = join(end, cause, 'No fan saw an error, no order was lost, and no seat was sold twice.');
  return { type: rehearsal.pace?.setBy === 'generator' || race ? 'unknown' : 'clean', text: sale, detail };
}

/** A search for the pace causes trouble on purpose, so only the user's own thresholds come before its answer. */
function searchHeadline(load: LoadPlan, attempt: Attempt, found: FoundPace, trouble: string | undefined): Headline {
  const { type, text, detail } = foundPaceHeadline(attempt, found);
  const missed = judgeThresholds(load.thresholds, attempt).find(({ held, isDefault }) => !held && !isDefault);
  if (missed === undefined) return { type, text, detail: join(trouble ? `During the search, ${trouble}` : '', detail) };
  return { type: 'unexpected', text: `A threshold was missed: ${thresholdText(missed)}.`, detail: join(text, detail) };
}

/** The pace of a rehearsal does not show these causes. */
function isAlwaysNamed(main: Cause | undefined, hasTrouble: boolean): boolean {
  if (main === undefined) return false;
  if (main.cause === 'failure' || main.cause === 'database-down') return hasTrouble;
  return isBrokerOutage(main) || main.type === 'generator' || main.cause === 'accept-queue';
}

/** If fans had trouble, their shopping does not explain it, so the verdict on the orders takes its place. */
function paceSentences(attempt: Attempt, hasTrouble: boolean, hasRace: boolean): string {
  const { rehearsal, bottleneck } = attempt;
  const { setBy, text = '' } = rehearsal?.pace ?? {};
  // The sentence on the pace has said why fans waited in the queue.
  const causes = bottleneck ? [bottleneck, ...(bottleneck.others ?? [])] : [];
  const [main, ...others] = causes.filter(({ cause }) => cause !== 'waiting-room');
  const wasOverloaded =
    bottleneck?.isBehind === true ||
    causes.some(({ type }) => ['cpu', 'provider'].includes(type)) ||
    main?.cause === 'gate';
  const hasRemedy =
    setBy === 'workers' ||
    (hasTrouble && wasOverloaded && (setBy === 'fans' || setBy === 'queue')) ||
    isAlwaysNamed(main, hasTrouble);
  const remedy = hasRemedy ? causeSentences(main && { ...main, others }, true) : '';
  return join(faultSentence(attempt), (hasTrouble || hasRace) && setBy === 'fans' ? '' : text, remedy);
}

function failedHeadline(attempt: Attempt, check: string): Headline {
  const { verdict, shop, bottleneck } = attempt;
  const [damage] = damagesOf(attempt);
  if (damage === undefined)
    return { type: 'unexpected', text: check, detail: join(causesOf(attempt), rateSentence(attempt)) };
  const acks = damage.type === 'lost' ? (shop?.acksOfLost ?? []) : [];
  const isBroken = acks.includes('all') && verdict.lost?.expected === 'none';
  const reason = join(isBroken ? BROKEN : '', ...acks.map((value) => lossCauses[value] ?? ''));
  const example = damage.example ? `${damage.example}.` : '';
  // A bottleneck explains waiting, and never damage. But an outage says what the brokers went through.
  const outage =
    bottleneck && isBrokerOutage(bottleneck)
      ? join(`The brokers had ${bottleneck.text}.`, bottleneck.remedy?.text ?? '')
      : '';
  return {
    type: 'unexpected',
    text: `${damage.clause}.`,
    detail: join(reason || example, faultSentence(attempt), outage),
  };
}

/** For a sale whose checks have passed. Its text can be empty if requests failed. */
function speedHeadline(load: LoadPlan, attempt: Attempt): Headline {
  const rates = join(rateSentence(attempt), refusalCostSentence([attempt]));
  const cause = causesOf(attempt);
  const trouble = troubleOf(attempt);
  if (attempt.isInterrupted) {
    // Buyers who shop stay for longer than they take to arrive.
    const seconds = Math.max(attempt.seconds, attempt.series.length);
    const text = `The test was interrupted after ${formatNumber(seconds)} s of selling, so its orders were not checked.`;
    const { allTakenMs } = attempt.figures;
    return { type: 'unknown', text, detail: join(allTakenMs ? `${allTakenText(allTakenMs)}.` : rates, cause) };
  }
  const requests = join(requestSentence(attempt), declinedSentence(attempt));
  const missed = judgeThresholds(load.thresholds, attempt).find(({ held }) => !held);
  if (missed !== undefined) {
    const threshold = `A threshold was missed: ${thresholdText(missed)}.`;
    const [text, other] = missed.isDefault && trouble ? [trouble, threshold] : [threshold, trouble ?? ''];
    return { type: 'unexpected', text, detail: join(other, cause, rates, requests) };
  }
  const checked = 'No order was lost, and no seat was sold twice.';
  if (attempt.fault?.noEffect !== undefined) {
    const text = `The test is inconclusive, because the fault had no measurable effect: ${attempt.fault.noEffect}.`;
    return { type: 'unknown', text, detail: join(trouble ?? '', cause, rates, checked) };
  }
  if (trouble !== null) return { type: 'unknown', text: trouble, detail: join(cause, rates, requests, checked) };
  const { soldOutBuyers } = attempt.figures;
  const soldOut = soldOutBuyers ? `${plural(soldOutBuyers, 'buyer')} found the hall sold out.` : '';
  return {
    type: 'clean',
    text: rates,
    detail: join(
      soldOut,
      faultSentence(attempt),
      pauseSentence(attempt),
      causeSentences(attempt.bottleneck, false),
      requests,
      checked,
    ),
  };
}

/** Returns what needs attention, or null. It is empty if the refusals say it all. */
function troubleOf(attempt: Attempt): string | null {
  const { counts, figures, bottleneck } = attempt;
  if (bottleneck?.type === 'sold-out')
    return `The hall sold out: ${formatNumber(figures['soldOutBuyers'] ?? 0)} of ${plural(counts.offered, 'buyer')} found no free seat.`;
  if (bottleneck?.isBehind)
    return `Orders waited up to ${formatMs(figures['confirmMaxMs'] ?? 0)} for their confirmation, and the backlog reached ${plural(figures['maxBacklog'] ?? 0, 'order')}.`;
  // Without the log, a slow database causes no backlog. The buyers wait instead.
  const p99Ms = loadReaders.p99Ms(attempt) ?? 0;
  if (bottleneck?.type === 'database' && p99Ms >= SLOW_RESPONSE_MS)
    return `The slowest buyers waited ${formatMs(p99Ms)} for a response.`;
  if (bottleneck?.type === 'generator')
    return 'The load generator could not keep up, so this test does not show what the shop can do.';
  const failedShare = Math.max(loadReaders.failedBuyerShare(attempt), loadReaders.failedShare(attempt));
  return failedShare >= NOTABLE_FAILED_SHARE ? '' : null;
}

function limitHeadline(attempt: Attempt, cause: string): Headline {
  const { held, broken } = limitOf(attempt);
  const [missed] = broken?.missed ?? [];
  const breaks =
    missed === undefined
      ? ''
      : `At ${formatNumber(broken?.offeredPerSecond ?? 0)} per second, a threshold broke (${thresholdText(missed)}). ${cause}`.trim();
  if (held === undefined) return { type: 'unexpected', text: 'No rate met the thresholds.', detail: breaks };
  const rate = `${plural(held.offeredPerSecond, 'buyer')} per second`;
  if (broken === undefined)
    return {
      type: 'unknown',
      text: `The limit is above ${rate}.`,
      detail:
        'The search ended before a threshold broke, because the next step would need more seats. Use a larger event or fewer --seconds.',
    };
  if (attempt.bottleneck?.type === 'generator')
    return {
      type: 'unknown',
      text: `The load generator reached its limit at ${rate}, before the shop did.`,
      detail: breaks,
    };
  return { type: 'clean', text: `The highest rate that held is ${rate}.`, detail: breaks };
}
