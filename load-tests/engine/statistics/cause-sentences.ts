import type { Bottleneck } from '../run-folder/attempt.ts';

/** How the first cause of a sale without trouble begins. A failure or a full hall turns buyers away, but delays nobody. */
function calmBeginning(cause: string): string {
  if (cause === 'failure') return 'The cause of the failed requests is';
  return cause === 'sold-out' ? 'The limit is' : 'The longest waits come from';
}

/** Returns the causes and their remedies. A sale without `hasTrouble` has a slowest stage, but no bottleneck. */
export function causeSentences(bottleneck: Bottleneck | undefined, hasTrouble: boolean): string {
  if (bottleneck === undefined) return '';
  const sentences = [bottleneck, ...(bottleneck.others ?? [])].flatMap(
    ({ type, cause = type, text, remedy }, index) => {
      if (type === 'none') return hasTrouble ? [] : (remedy?.text ?? []);
      const beginning = index > 0 ? 'Another cause is' : hasTrouble ? 'The bottleneck is' : calmBeginning(cause);
      return [`${beginning} ${text}.`, remedy?.text ?? []].flat();
    },
  );
  return sentences.join(' ');
}
