import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { eventIdOf } from './seat-id.ts';
import { SeatTexts } from './seat-texts.ts';

it('behaves like a map', async () => {
  const seatId = fc
    .tuple(fc.constantFrom('gala:A-1-', 'gala:A-11-', 'club:A-1-'), fc.integer({ min: 1, max: 21 }))
    .map((parts) => parts.join(''));
  const changes = fc.array(fc.tuple(seatId, fc.constantFrom('', '1', '2 b')), { maxLength: 100, size: 'max' });
  await fc.assert(
    fc.property(changes, (all) => {
      const texts = new SeatTexts();
      for (const [id, text] of all) texts.set(id, text);
      const latest = [...new Map(all)];
      const kept = latest.filter(([, text]) => text !== '');
      expect(latest.map(([id]) => [id, texts.get(id)])).toEqual(latest);
      expect(texts.eventIds).toEqual(new Set(kept.map(([id]) => eventIdOf(id))));
      expect(new Map([...texts.entriesOf('gala'), ...texts.entriesOf('club')])).toEqual(new Map(kept));
    }),
  );
});
