import type { HallArea, HallCategory, Position, SeatFlag } from '@seatlog/seating-plans';
import type { Place } from './problems.ts';

/** A seat as its plan describes it. The event file then changes its price, flags and state. */
export interface DraftSeat extends Place {
  readonly sectionLabel: string;
  readonly rowLabel: string;
  readonly seatLabel: string;
  readonly position: Position | null;
  /** Empty if the plan names none. */
  category: string;
  price: number | null;
  flags: readonly SeatFlag[];
  blocked: boolean;
}

export interface DraftPlan {
  readonly seats: readonly DraftSeat[];
  readonly categories: readonly HallCategory[];
  readonly areas: readonly HallArea[];
  /** Names an unused column that may have the prices. */
  readonly priceHint?: string | undefined;
}
