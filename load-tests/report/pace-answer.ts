/** The answer of `--pace find`, and the steps that led to it. */
import type { Attempt } from '../engine/run-folder/attempt.ts';
import type { FoundPace, PaceStep } from '../engine/run-folder/rehearsal.ts';
import { formatNumber, plural } from './labels.ts';
import type { Headline } from './sentences.ts';
import type { Table } from './tables.ts';

const REASONS: Readonly<Record<NonNullable<PaceStep['reason']>, string>> = {
  errors: 'requests failed',
  slow: 'the shop was slow',
  brake: 'requests waited for the API',
  workers: 'the workers were the limit',
  provider: 'the payment provider was the limit',
  shoppers: 'WAITING_ROOM_MAX_SHOPPERS was the limit',
  operator: 'the operator had capped or paused the queue',
};

const REMEDIES: Partial<Record<FoundPace['limit'], string>> = {
  workers: 'A higher pace needs more workers or a faster database.',
  provider: 'More machines would not sell faster.',
  shoppers: 'Raise it to search further.',
  operator: 'Remove that limit, `WAITING_ROOM_MAX_PACE` or `WAITING_ROOM_PACE` to search further.',
};

export function foundPaceHeadline({ rehearsal }: Attempt, found: FoundPace): Headline {
  const { pace, heldPerSecond, isLowerBound, larger } = found;
  const isGeneratorSlow = rehearsal?.pace?.setBy === 'generator';
  const detail = [
    pace !== null &&
      `The shop held ${formatNumber(heldPerSecond)} per second${pace < heldPerSecond ? ', and the answer leaves a margin' : ''}.`,
    limitSentence(found),
    REMEDIES[found.limit],
    isGeneratorSlow && rehearsal.pace?.text,
    pace !== null &&
      `Set it with \`WAITING_ROOM_SHOP_PACE=${pace}\` or in the console, and rehearse the whole sale with \`--pace ${pace}\`.`,
    larger && `To search further, rehearse a sale of ${plural(larger.seats, 'seat')}: \`${larger.command}\``,
  ]
    .filter(Boolean)
    .join(' ');
  if (pace === null)
    return { type: 'unexpected', text: larger ? 'This sale was too small to find a pace.' : 'No pace held.', detail };
  const rate = `${plural(pace, 'order')} per second`;
  if (isLowerBound || isGeneratorSlow)
    return { type: 'unknown', text: `The shop can take a pace of at least ${rate}.`, detail };
  return { type: 'clean', text: `Set the pace to ${rate}.`, detail };
}

function limitSentence({ limit, steps, heldPerSecond }: FoundPace): string {
  const [lowest] = steps.filter(({ pace }) => pace > heldPerSecond).sort((a, b) => a.pace - b.pace);
  const failure = lowest?.reason && `At ${formatNumber(lowest.pace)} per second, ${REASONS[lowest.reason]}.`;
  if (limit === 'shop') return failure ?? '';
  if (limit !== 'fans' && limit !== 'seats') return `The queue admitted no more, because ${REASONS[limit]}.`;
  return failure && heldPerSecond > 0
    ? `${failure} The ${limit} ran out before the search could tell whether that was only a stall.`
    : `The ${limit} ran out before the search reached the limit of the shop.`;
}

export function paceStepTable({ rehearsal }: Attempt): Table {
  const rows = (rehearsal?.foundPace?.steps ?? []).map(({ pace, seconds, enteredPerSecond, reason }) => [
    `${formatNumber(pace)}/s`,
    `${formatNumber(enteredPerSecond)}/s for ${seconds} s`,
    reason === null ? '✓ held' : `✗ ${REASONS[reason]}`,
  ]);
  return rows.length === 0 ? [] : [['Pace', 'fans entered', 'result'], ...rows];
}
