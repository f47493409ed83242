/** The model of an event and its hall, whichever file it came from. Amounts are in minor units. */

export const seatFlags = ['wheelchair', 'companion', 'restricted-view'] as const;
export type SeatFlag = (typeof seatFlags)[number];

/** The usual distance between neighbouring seats on the map. */
export const SEAT_PITCH = 24;

/** In the unit of the plan, such as pixels or metres. As on a screen, x grows to the right and y downwards. Both can be negative. */
export interface Position {
  readonly x: number;
  readonly y: number;
}

export interface HallSeat {
  /** `<eventId>:<section>-<row>-<number>`. The three parts are for keys and URLs; people read the labels. */
  readonly seatId: string;
  readonly section: string;
  readonly row: string;
  readonly number: number;
  readonly sectionLabel: string;
  /** Empty for standing room, and for seats that are in no row. */
  readonly rowLabel: string;
  /** Empty for standing room. */
  readonly seatLabel: string;
  readonly category: string;
  /** A blocked seat without a price has 0. `listPriceOf` tells it from a free one. */
  readonly price: number;
  /** Set for a blocked seat whose file says 0. */
  readonly hasZeroPrice?: true;
  /** null for standing room, and for all seats of a hall that is drawn as arcs. */
  readonly position: Position | null;
  readonly flags: readonly SeatFlag[];
  /** On the map, but not for sale. */
  readonly blocked: boolean;
  /** One of the hidden seats of a standing area, which is a section of its own. */
  readonly standing: boolean;
}

export interface HallSection {
  /** The section's part of the seat ids, such as `A`. */
  readonly name: string;
  /** The label, such as `Stalls`. Default: the name. */
  readonly title?: string | undefined;
  /** For arcs: distances of the aisles from the middle of each row, in seats. -8 and 8 enclose 16 seats. */
  readonly aisles?: readonly number[] | undefined;
  /** For arcs: a missing number is an empty place. Set for sections that no event file has described. */
  readonly hasGaps?: boolean | undefined;
  readonly standing?: boolean | undefined;
  /** Where a standing area is, if the plan says so: its top left corner and its size. */
  readonly box?: (Position & { readonly width: number; readonly height: number }) | undefined;
}

export interface HallCategory {
  readonly name: string;
  /** Such as `#a0c8ff`. */
  readonly color?: string | undefined;
}

/** A rectangle has its top left corner at the position of its area, and an ellipse its centre. */
export type AreaShape =
  | { readonly shape: 'rectangle'; readonly width: number; readonly height: number }
  | { readonly shape: 'ellipse'; readonly radiusX: number; readonly radiusY: number }
  | { readonly shape: 'polygon'; readonly points: readonly Position[] }
  | { readonly shape: 'text' };

/** A stage, a wall or a label. Points and text are relative to `position`, and rotate around it. Colours are `#…`. */
export type HallArea = AreaShape & {
  readonly position: Position;
  /** Degrees, clockwise. */
  readonly rotation: number;
  readonly color?: string | undefined;
  readonly borderColor?: string | undefined;
  /** `position` is the centre of the text. */
  readonly text?: { readonly text: string; readonly position: Position; readonly size: number } | undefined;
};

/** What a plan shows besides seats. */
export interface HallDrawing {
  readonly categories: readonly HallCategory[];
  readonly areas: readonly HallArea[];
  /** The point that the best seats are nearest to. null if the plan does not say. */
  readonly stage: Position | null;
}

export interface Hall extends HallDrawing {
  /** In the order of the seats. Standing areas are last. */
  readonly sections: readonly HallSection[];
  /** Grouped by section, then by row, in the order of the file. Includes blocked seats. */
  readonly seats: readonly HallSeat[];
}

export interface Venue {
  readonly name: string;
  readonly address?: string | undefined;
}

/** Describes a PNG or JPEG image. */
export interface Logo {
  readonly format: 'png' | 'jpeg';
  /** In pixels. */
  readonly width: number;
  readonly height: number;
  /** A hash of the file. */
  readonly digest: string;
}

/** Who sells the tickets. `website`, `terms` and `privacy` are HTTP addresses. */
export interface Organiser {
  readonly name: string;
  readonly email?: string | undefined;
  readonly phone?: string | undefined;
  readonly website?: string | undefined;
  readonly terms?: string | undefined;
  readonly privacy?: string | undefined;
  readonly logo?: Logo | undefined;
}

export interface EventDetails {
  readonly eventId: string;
  readonly name: string;
  readonly venue: Venue | null;
  /** IANA name of the venue's zone, such as `Europe/Berlin`. */
  readonly timeZone: string;
  readonly startsAt: Date;
  /** null if the file names no end. */
  readonly endsAt: Date | null;
  /** null if the sale has no start. */
  readonly saleStartsAt: Date | null;
  readonly saleEndsAt: Date;
  readonly refundableUntil: Date;
  readonly currency: string;
  readonly maxSeatsPerOrder: number;
  /** Allows load tests and ghost buyers. Orders never reach a real payment provider or mail server. */
  readonly test: boolean;
  /** Plain text with line breaks. */
  readonly description?: string | null;
  readonly organiser?: Organiser | null;
  /** The file of `organiser.logo`. Events are read from the database without it. */
  readonly logoFile?: Uint8Array | undefined;
  /** Every order needs a name and an e-mail address. */
  readonly requireContact?: boolean;
}

/** What an event file describes. */
export interface EventDefinition {
  readonly details: EventDetails;
  readonly hall: Hall;
}

/** An event whose file names no end is over this long after its start. */
export const DEFAULT_DURATION_MS = 12 * 3_600_000;

export function endOf({ startsAt, endsAt }: Pick<EventDetails, 'startsAt' | 'endsAt'>): Date {
  return endsAt ?? new Date(startsAt.getTime() + DEFAULT_DURATION_MS);
}

/** An event is over when it has ended, and its tickets can neither be bought nor cancelled. */
export function isOverAt(event: EventDetails, time: number): boolean {
  return [endOf(event), event.saleEndsAt, event.refundableUntil].every((end) => end.getTime() <= time);
}

/** An event in the database. */
export interface StoredEvent extends Omit<EventDetails, 'logoFile'> {
  /** Includes removed ones. */
  readonly sections: readonly HallSection[];
  /** Increases with every change of the event or its seats. */
  readonly revision: number;
  readonly cancelledAt?: Date | null;
}

/** Returns null for a seat without a price, which can be given to a guest, but not sold. */
export function listPriceOf({ price, blocked, hasZeroPrice }: HallSeat): number | null {
  return blocked && price === 0 && hasZeroPrice !== true ? null : price;
}

export type SeatLabels = Pick<HallSeat, 'sectionLabel' | 'rowLabel' | 'seatLabel' | 'standing'>;

/** Such as `Stalls, row A, seat 12a` or `Floor, standing`. */
export function describeSeat({ sectionLabel, rowLabel, seatLabel, standing }: SeatLabels): string {
  if (standing) return `${sectionLabel}, standing`;
  return `${sectionLabel}, ${rowLabel === '' ? '' : `row ${rowLabel}, `}seat ${seatLabel}`;
}

/** Like `describeSeat`, but a standing place has the number from its id, so that a buyer can tell two tickets apart. */
export function describeTicketPlace(seat: SeatLabels & Pick<HallSeat, 'seatId'>): string {
  if (!seat.standing) return describeSeat(seat);
  // Only an area of more than 10,000 places has a second row.
  return `${describeSeat(seat)} place ${seat.seatId.replace(/^.*:[^-]+-(1-)?/, '')}`;
}

const NO_FLAGS: readonly SeatFlag[] = [];

/** Returns a seat that is labelled like its id, and has no position. */
export function plainSeat(
  eventId: string,
  { section, row, number, price }: Pick<HallSeat, 'section' | 'row' | 'number' | 'price'>,
): HallSeat {
  return {
    seatId: `${eventId}:${section}-${row}-${number}`,
    section,
    row,
    number,
    sectionLabel: section,
    rowLabel: row,
    seatLabel: String(number),
    category: section,
    price,
    position: null,
    flags: NO_FLAGS,
    blocked: false,
    standing: false,
  };
}
