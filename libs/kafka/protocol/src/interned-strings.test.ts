import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { internString } from './interned-strings.ts';

it('returns the string, or null if it cannot be cached', async () => {
  const texts = fc.array(fc.oneof(fc.string({ maxLength: 80 }), fc.string({ unit: 'grapheme', maxLength: 20 })));
  await fc.assert(
    fc.property(texts, fc.nat({ max: 5 }), (list, before) => {
      for (const text of list) {
        const bytes = Buffer.from(`${'x'.repeat(before)}${text}y`);
        const known = internString(bytes, before, bytes.length - 1);
        const isShortAscii = text.length <= 64 && Buffer.byteLength(text) === text.length;
        expect(known).toBe(isShortAscii ? text : null);
      }
    }),
  );
});

it('distinguishes strings that share a slot of the cache', () => {
  const names = Array.from({ length: 2000 }, (_, index) => `topic-${index}`);
  for (const round of [1, 2]) {
    for (const name of names) {
      const bytes = Uint8Array.from(Buffer.from(`${name}${round}`));
      expect(internString(bytes, 0, bytes.length - 1)).toBe(name);
    }
  }
});
