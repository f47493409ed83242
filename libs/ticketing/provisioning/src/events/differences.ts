/** What a start and `seatlog doctor` say about an event file that does not agree with the shop. */
import type { EventOutcome } from '@seatlog/contracts';
import { commandLine } from '@seatlog/runtime';

export interface Difference {
  readonly message: string;
  readonly hint: string;
}

/** `outcome` is the plan of the file. Returns null if the file would change nothing. */
export function describeDifference(
  { eventId, outcome, changes, refusals }: EventOutcome,
  path: string,
): Difference | null {
  const apply = `\`${commandLine('events apply', [path])}\``;
  switch (outcome) {
    case 'unchanged':
      return null;
    case 'created':
      return {
        message: `the event ${eventId} of the file ${path} is not in the shop`,
        hint: `${apply} puts it on sale`,
      };
    case 'refused':
      return {
        message: `the file ${path} of ${eventId} is refused: ${refusals.join('; ')}`,
        hint: `correct it, and run ${apply}`,
      };
    case 'changed':
      return {
        message: `the file ${path} differs from the event ${eventId}, and would ${changes.join(', and ')}`,
        hint: `to change the event, run ${apply}; to keep it, replace the file with the one that \`${commandLine('events export', [eventId])}\` writes`,
      };
  }
}
