export interface ReservedSeat {
  readonly seatId: string;
  readonly orderId: string;
  readonly reservationId: string;
  readonly epoch: number;
}

export type SeatUpdate =
  /** The reservation has the seat. */
  | ({ readonly type: 'sold' } & ReservedSeat)
  /** The reservation was cancelled. */
  | ({ readonly type: 'freed' } & ReservedSeat)
  /** The reservation was rejected. `owner` is the reservation that has the seat, if any. */
  | ({ readonly type: 'rejected'; readonly owner: SeatOwner | null } & ReservedSeat);

export type SeatOwner = Omit<ReservedSeat, 'seatId'>;
