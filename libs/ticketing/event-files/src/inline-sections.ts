import { parseInteger } from '@seatlog/runtime';
import type { DraftSeat } from './draft.ts';
import type { EventSettings } from './event-schema.ts';
import { countLabels, type LabelRun, labelsOf, parseLabelList } from './labels.ts';
import { MAX_SEATS_PER_EVENT } from './limits.ts';
import { parsePrice } from './numbers.ts';
import type { Problems, Source } from './problems.ts';

/** Returns the seats of `sections`. They have no positions, so they are drawn as arcs. */
export function readInlineSections(
  { sections = [], currency }: EventSettings,
  source: Source,
  problems: Problems,
): DraftSeat[] {
  const seats: DraftSeat[] = [];
  for (const [index, section] of sections.entries()) {
    const at = ['sections', index];
    const read = <Value>(name: 'rows' | 'seats' | 'price', parse: (text: string) => Value): Value | undefined => {
      const text = section[name];
      if (text !== undefined) return problems.attempt({ source, at: [...at, name] }, name, () => parse(text));
      if (name !== 'price') problems.add({ source, at }, `${name} is missing`);
      return undefined;
    };
    const rows = read('rows', countOrLabels) ?? [];
    const labels = read('seats', countOrLabels) ?? [];
    const price = read('price', (text) => parsePrice(text, currency)) ?? null;
    const { name: sectionLabel, category = '', frontRows = [] } = section;
    const [rowCount, seatCount] = [countLabels(rows), countLabels(labels)];
    if (rowCount === 0 || seatCount === 0) continue;
    if (frontRows.length > rowCount || frontRows.some((count) => count > seatCount)) {
      problems.add({ source, at: [...at, 'frontRows'] }, 'frontRows has more rows or seats than the section');
    }
    let order = 0;
    for (const rowLabel of labelsOf(rows)) {
      for (const seatLabel of labelsOf(labels).take(frontRows[order++] ?? seatCount)) {
        seats.push({
          source,
          at,
          sectionLabel,
          rowLabel,
          seatLabel,
          position: null,
          category,
          price,
          flags: [],
          blocked: false,
        });
      }
      if (seats.length > MAX_SEATS_PER_EVENT)
        throw problems.fatal({ source, at }, `an event has at most ${MAX_SEATS_PER_EVENT} seats`);
    }
  }
  return seats;
}

function countOrLabels(text: string): LabelRun[] {
  const isCount = /^[+-]?\d+(?:[.,]\d{3}|\.\d+)?$/.test(text.trim());
  return parseLabelList(isCount ? `1-${parseInteger(text, { min: 1, max: MAX_SEATS_PER_EVENT })}` : text);
}
