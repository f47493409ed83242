import type { Bottleneck } from '../run-folder/attempt.ts';

/** Returns the causes and their remedies. A sale without `hasTrouble` has a slowest stage, but no bottleneck. */
export function causeSentences(bottleneck: Bottleneck | undefined, hasTrouble: boolean): string {
  if (bottleneck === undefined) return '';
  const sentences = [bottleneck, ...(bottleneck.others ?? [])].flatMap(({ type, text, remedy }, index) => {
    if (type === 'none') return hasTrouble ? [] : (remedy?.text ?? []);
    const beginning = index > 0 ? 'Another cause is' : hasTrouble ? 'The bottleneck is' : 'The longest waits come from';
    return [`${beginning} ${text}.`, remedy?.text ?? []].flat();
  });
  return sentences.join(' ');
}
