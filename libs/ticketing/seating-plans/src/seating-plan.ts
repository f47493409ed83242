import type { SeatingPlan } from '@seatlog/view-contracts';
import type { HallSeat, StoredEvent } from './hall.ts';

type Section = SeatingPlan['sections'][number];

/** `seats` are sorted by section, row and number. */
export function createSeatingPlan(event: StoredEvent, seats: readonly HallSeat[]): SeatingPlan {
  const { eventId, revision, name, currency, saleStartsAt } = event;
  const sections = [...Map.groupBy(seats, ({ section }) => section)].map(
    ([section, ofSection]): Section => ({
      ...titleAndAisles(event, section),
      name: section,
      price: Math.min(...new Set(ofSection.map(({ price }) => price))),
      rows: [...Map.groupBy(ofSection, ({ row }) => row)].map(([row, ofRow]) => {
        const from = ofRow[0]?.number ?? 1;
        // Includes missing numbers, because the numbers of a row have no gaps. These seats are not for sale.
        return { name: row, from, count: (ofRow.at(-1)?.number ?? from) - from + 1 };
      }),
    }),
  );
  const count = sections.flatMap(({ rows }) => rows).reduce((sum, row) => sum + row.count, 0);
  return {
    eventId,
    revision,
    name,
    startsAt: event.startsAt.toISOString(),
    currency,
    seats: count,
    ...(saleStartsAt === null ? {} : { saleStartsAt: saleStartsAt.toISOString() }),
    saleEndsAt: event.saleEndsAt.toISOString(),
    refundableUntil: event.refundableUntil.toISOString(),
    sections,
  };
}

function titleAndAisles({ sections }: StoredEvent, section: string): Pick<Section, 'title' | 'aisles'> {
  const { title, aisles } = sections.find(({ name }) => name === section) ?? {};
  return { ...(title === undefined ? {} : { title }), ...(aisles === undefined ? {} : { aisles: [...aisles] }) };
}
