// Rejects words and phrases that docs/glossary.md replaces.
import { describe, expect, it } from 'vitest';
import { matches, prose, sources } from './tracked-files.ts';

describe('language', () => {
  /** Names of earlier releases stay as they are. */
  const current = sources.filter((file) => !/\/deprecated(\.test)?\.ts$/.test(file));
  /** Words that the glossary replaces, as parts of identifiers. */
  const identifiers =
    /(?<![a-z])([Tt]ell|[Tt]old|[Aa]new|[Ff]arewell|[Tt]idings|[Uu]pkeep|[Uu]nderWay|[Cc]arryOut|[Cc]omplaints?)(?![a-z])/;
  /** Phrases that have a shorter and clearer equivalent in every context. */
  const phrases = new RegExp(
    [
      // The changelog lists the deprecated audit rule of this name.
      String.raw`\b(tells?|told|telling)\b(?!-otherwise)`,
      String.raw`\banew\b`,
      String.raw`\b(any|no) more[.,;:)]`,
      String.raw`\bso many\b(?! \w+ that)`,
      String.raw`\bsurely\b`,
      String.raw`\bunder way\b`,
      String.raw`\blook(s|ed|ing)? at\b`,
      String.raw`\bstands? (in|at|on|beside|above|below)\b`,
      String.raw`\bgives? back\b`,
      String.raw`\bwhoever\b`,
      String.raw`\bfor good\b`,
      String.raw`\b(is|are|was) heard (of|from)\b`,
      String.raw`\b(carry|carries|carried) out\b`,
      String.raw`(^|[.:;] |\* |// )(Who|Whoever) [a-z]+s\b(?!.*\?)`,
    ].join('|'),
    'i',
  );

  it('detects the words and phrases', () => {
    expect(identifiers.test('this.#tellLeader(event)')).toBe(true);
    expect(identifiers.test('const intelligent = satellite')).toBe(false);
    expect(phrases.test('// Who waits at a partition, by the token that names the wait.')).toBe(true);
    expect(phrases.test(' * Returns the number of records that were looked at.')).toBe(true);
    expect(phrases.test('// Who leads after a failover?')).toBe(false);
  });

  it('of identifiers follows the glossary', () => {
    expect(matches(current, identifiers)).toEqual([]);
  });

  it('of comments, messages and docs is idiomatic', () => {
    expect(matches([...current, ...prose], phrases)).toEqual([]);
  });
});
