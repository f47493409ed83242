/** Options and mutant ids of earlier releases. They keep working, and are never removed. */
import { SeededRandom } from '@seatlog/runtime/testing';
import { drawProfile, type SimulationProfile } from '@seatlog/simulation';

/** For `--plain`: the profile of a seed without disk errors, corruption, retention, compaction and snapshots. */
export function plainProfile(seed: number): SimulationProfile {
  const profile = drawProfile(new SeededRandom(seed));
  return {
    ...profile,
    settings: { ...profile.settings, hasCorruption: false, batchesBetweenSnapshots: 0, cleanerBackoffMs: null },
    faults: new Map([...profile.faults].filter(([type]) => !/disk-(full|error)|corrupt|retain/.test(type))),
    corruptResponseShare: 0,
  };
}

const DAY_MS = 86_400_000;

/** For `--mutants rotation`: two mutants, and the next two on the next day. */
export function rotation<Mutant>(all: readonly Mutant[], nowMs: number): readonly Mutant[] {
  const first = (Math.floor(nowMs / DAY_MS) * 2) % all.length;
  return [...all, ...all].slice(first, first + 2);
}

/** Current ids by former id. */
export const renamedMutants: Readonly<Record<string, string>> = {
  'divergence-by-offset-alone': 'divergence-by-offset-only',
  'truncate-to-leader-end-alone': 'truncate-to-leader-end-only',
  'shrink-before-it-is-confirmed': 'unconfirmed-shrink',
  'fetch-of-a-dead-process': 'fetch-of-former-process',
  'high-watermark-falls': 'high-watermark-decreases',
  'unknown-follower-does-not-count': 'ignore-unknown-followers',
  'members-do-not-count': 'ignore-isr-members',
  'divergence-is-progress': 'diverging-fetch-is-progress',
  'epochs-stay-at-log-end': 'keep-empty-epoch',
  'later-epochs-are-taken': 'append-later-epochs',
  'any-answer-counts': 'accept-any-response',
  'silent-followers-leave': 'remove-idle-followers',
  'accepted-counts-at-once': 'apply-isr-before-min-isr',
  'overtaken-is-taken-back': 'revert-outdated-proposal',
  'epoch-begins-while-writing': 'start-epoch-while-writing',
  'led-all-the-time': 'ignore-missed-epoch',
  'elected-while-writing': 'lead-while-writing',
  'out-of-range-is-left': 'keep-records-after-leader-end',
  'deleted-records-are-left': 'keep-records-before-leader-start',
  'kept-below-the-log-start': 'keep-divergence-below-log-start',
  'deleted-history-is-in-line': 'accept-deleted-history',
  'inside-of-a-batch': 'reject-batch-at-log-start',
  'acknowledged-when-written': 'acknowledge-when-written',
  'waits-outlive-leadership': 'acknowledge-after-leadership',
  'fenced-members': 'fenced-isr-members',
  'members-of-a-former-process': 'isr-members-of-former-process',
  'unclean-stays-eligible': 'unclean-eligible-leader',
  'gone-brokers-stay-in-the-isr': 'keep-inactive-isr-members',
  'elr-with-enough-members': 'elr-with-sufficient-isr',
  'epoch-stays-with-another-leader': 'keep-epoch-of-new-leader',
  'retry-is-another-batch': 'append-retries',
  'retries-are-forgotten': 'forget-retries',
  'votes-for-shorter-logs': 'vote-for-shorter-log',
  'two-votes-in-an-epoch': 'two-votes-per-epoch',
  'commits-of-earlier-epochs': 'commit-earlier-epochs',
  'commits-before-the-sync': 'commit-before-sync',
  'commits-of-a-minority': 'commit-by-minority',
  'voters-do-not-diverge': 'ignore-diverging-voters',
  'failed-logs-stay': 'keep-failed-replicas',
  'full-disks-stay-full': 'never-check-full-disks',
  'found-without-an-election': 'no-election-for-returning-leader',
  'lost-replicas-lead': 'offline-replicas-lead',
  'rotten-batches-are-taken': 'append-corrupt-batches',
  'rot-is-trusted': 'keep-corrupt-batches',
  'rot-is-served': 'serve-corrupt-batches',
  'page-cache-is-trusted': 'trust-page-cache',
  'last-one-leaves': 'last-member-leaves',
  'eligible-though-none-are-kept': 'elr-without-feature',
  'no-snapshot-for-those-behind': 'no-snapshot-for-lagging-replica',
  'epoch-of-the-snapshot-is-forgotten': 'forget-snapshot-epoch',
  'pieces-of-any-snapshot': 'install-incomplete-snapshot',
};
