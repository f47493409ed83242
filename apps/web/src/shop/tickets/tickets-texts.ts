/** Texts of the list of tickets and of a single ticket. */
import type { OrderTickets, Problem, ReservationStatus } from '@seatlog/contracts';
import { describeTicketPlace, type HallLayout } from '@seatlog/seating-plans';
import { formatStart } from '../../page/formats.ts';
import { hallTexts } from '../../seat-map/hall-texts.ts';

const list = (items: readonly (string | number)[]): string =>
  new Intl.ListFormat('en-GB', { type: 'conjunction' }).format(items.map(String));

/** `reason` is a `RejectionReason`. A later server may know others. */
function rejectionOf(reason: string | null, seats: number): string {
  const seat = seats === 1 ? 'this seat' : 'one of these seats';
  switch (reason) {
    case 'SEAT_SOLD':
      return `someone else bought ${seat} just before you`;
    case 'STALE_EPOCH':
      return `your hold on ${seat} ran out, and someone else ordered it in the meantime`;
    case 'INCOMPLETE':
      return 'a fault on our side interrupted your order, so we could not complete it';
    case 'UNPROCESSABLE':
      return `a fault on our side kept us from booking ${seat}`;
    default:
      return "we couldn't complete your order";
  }
}

const CANCELLATIONS: Readonly<Record<string, string>> = {
  EVENT_CANCELLED: 'Sorry, this event has been cancelled',
  OPERATOR: 'The organiser has cancelled your reservation',
  PAYMENT_FAILED: 'Sorry, your card could not be charged, so your reservation is cancelled',
  REFUNDED_AT_PROVIDER: 'The organiser has refunded your payment, so your reservation is cancelled',
  DISPUTE_LOST: 'Your bank has taken the payment back, so your reservation is cancelled',
};

const cardOf = (card: string): string => (card === '' ? 'your card' : `the card ending in ${card}`);

const RECORDING = 'Your order is being recorded …';

export const ticketTexts = {
  title: 'My tickets',
  none: 'There are no tickets in this browser yet. If you have bought some in another browser or app, open My tickets there, or have their links sent to you below.',
  choose: 'Choose seats',
  stored: 'These are the tickets of this browser. Save the link of a ticket to open it on another device.',
  incomplete: {
    unavailable: "Your latest orders can't be loaded at the moment. They are safe, and we keep trying.",
    'no-cookies':
      "This browser doesn't send the shop's cookie, so we can't find your orders. Please allow cookies and reload the page. The link in your email works without them.",
  },
  cancelled: 'Cancelled',
  rejected: 'Not booked',

  ticket: 'Ticket',
  loading: 'Waiting for the ticket …',
  recording: RECORDING,
  status: ({ status, reason, seats }: ReservationStatus) =>
    ({
      PENDING: RECORDING,
      CONFIRMED: 'Your reservation is confirmed',
      CANCELLED: CANCELLATIONS[reason ?? ''] ?? 'Your reservation is cancelled',
      REJECTED: `Sorry, ${rejectionOf(reason, seats.length)}.`,
    })[status],
  delayed: "This is taking longer than usual. Please don't order again: this page shows the result when there is one.",
  crowd: (maxDelayMs: number) =>
    `Many people are buying right now. Payments, refunds and e-mails can take up to ${Math.ceil(maxDelayMs / 60_000)} minutes longer. This does not affect your seats.`,
  moved: ({ when, where }: NonNullable<OrderTickets['movedFrom']>, current: Pick<OrderTickets, 'when' | 'where'>) => {
    const news = [when === undefined ? [] : 'date', where === undefined ? [] : 'venue'].flat().join(' and ');
    const now = [when === undefined ? [] : current.when, where === undefined ? [] : (current.where ?? [])].flat();
    const before = [when ?? [], where ?? []].flat();
    return {
      title: `This event has a new ${news}: ${now.join(', ')}.`,
      note: `${before.length === 0 ? '' : `Before: ${before.join(', ')}. `}Your tickets stay valid.`,
    };
  },
  newDate: 'New date:',
  newVenue: 'New venue:',
  openPayment: (performance: string) => `Your payment for ${performance} is not finished yet.`,
  paid: 'Paid',
  total: 'Total',
  returned: 'Returned',
  refund: {
    'on-its-way': { title: 'Refund on its way', note: () => 'We are waiting for the payment provider to confirm it.' },
    refunded: {
      title: 'Refunded',
      note: (card: string) => `Your bank may take a few days to show it on ${cardOf(card)}.`,
    },
    released: {
      title: 'Not charged',
      note: (card: string) => `The amount was only reserved on ${cardOf(card)}, and has been released.`,
    },
    failed: {
      title: 'Refund delayed',
      note: () =>
        'The payment provider could not make the refund. The organiser can see this, and still owes you the money.',
    },
    repaid: {
      title: 'Repaid',
      note: () => 'The refund to your card has failed, so the organiser has paid you another way.',
    },
    'box-office': { title: 'Box office', note: () => 'If you have paid this, you get it back from the organiser.' },
    disputed: {
      title: 'Disputed with your bank',
      note: () => 'If your bank takes the payment back, you get the money from your bank. Otherwise we refund it.',
    },
  },
  paidWith: (amount: string, card: string, issuedAs: ReservationStatus['issuedAs']) => {
    if (issuedAs !== undefined) return issuedAs === 'guest' ? 'Nothing, guest ticket' : `${amount} at the box office`;
    return card === '' ? amount : `${amount}, card ending in ${card}`;
  },
  issued: 'To cancel these tickets, contact the organiser.',
  order: 'Order',
  organiser: 'Organiser',
  history: 'Timeline of this order',
  loadingHistory: 'Loading …',
  noHistory: "The timeline can't be loaded at the moment. We keep trying.",
  simulated: 'Test ticket: the payment was simulated',
  section: 'Section',
  row: 'Row',
  standing: 'Standing places',
  standingPlaces: (count: number) => `${count} standing`,
  /** Such as `Restricted view`. */
  flags: (layout: HallLayout, seatId: string) => {
    const seat = layout.seatOf(seatId);
    return seat === null ? [] : layout.flagsOf(seat).map((flag) => hallTexts.flags[flag]);
  },
  seats: (count: number) => (count === 1 ? 'Seat' : 'Seats'),
  /** Describes the picture of the hall. */
  place: (layout: HallLayout, seats: readonly number[]) => {
    const rows = new Set(seats.map((seat) => layout.rowOf(seat)));
    return `Your place in the hall: ${list(
      [...rows].map(({ label, section }) => {
        const name = section.label.length > 1 ? section.label : `section ${section.label}`;
        return label === '' || section.isStanding ? name : `row ${label} of ${name}`;
      }),
    )}`;
  },
  /** The same text as beside its code. */
  seat: (layout: HallLayout, seatId: string) => {
    const seat = layout.seatOf(seatId);
    if (seat === null) return 'A seat that is no longer in the plan';
    const { label: rowLabel, section } = layout.rowOf(seat);
    const labels = { sectionLabel: section.label, rowLabel, seatLabel: layout.labelOf(seat) };
    return describeTicketPlace({ ...labels, seatId, standing: section.isStanding });
  },
  /** An order without codes has only the ids of its seats, such as `gala:A-4-18`. */
  seatWithoutPlan: (codes: OrderTickets | null, seatId: string) =>
    codes?.tickets.find((ticket) => ticket.seatId === seatId)?.place ?? `Seat ${seatId.split(':').at(-1)}`,
  cancel: (isFree: boolean) => (isFree ? 'Cancel the order …' : 'Cancel and get a refund …'),
  returnSome: 'Return single seats …',
  whichSeats: 'Which seats do you want to return?',
  othersStay: 'Your other seats stay valid.',
  returnChosen: (amount: string | null) => (amount === null ? 'Return' : `Return and refund ${amount}`),
  cancelling: 'Cancelling …',
  slowCancellation: {
    sending: "Your cancellation can't be confirmed at the moment. We keep trying, so please keep this page open.",
    accepted: 'We have your cancellation, but it is taking longer than usual. You can close this page.',
  },
  notCancelled: ({ detail }: Problem, event: { readonly timeZone?: string | undefined } | null) => {
    // The API writes a deadline for programs.
    const cause = detail.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/, (time) => formatStart(time, event?.timeZone));
    return `Your order has not been cancelled. ${cause}. Your ticket is still valid.`;
  },
  chooseOthers: 'Choose other seats',
  refundableUntil: (time: string, timeZone: string | undefined, isPast: boolean) =>
    `This ticket ${isPast ? 'could' : 'can'} be cancelled until ${formatStart(time, timeZone)}.`,
  notFound: 'There is no ticket at this address. Please check the link.',
  unavailable:
    "The ticket can't be loaded at the moment. It is safe, and we keep trying. If you got it by email, the codes there are valid too.",

  confirm: (seats: number) =>
    seats === 1 ? 'Cancel this seat?' : `Cancel ${seats === 2 ? 'both' : `all ${seats}`} seats?`,
  /** The amount of free seats is null. */
  consequence: (amount: string | null, card: string) =>
    amount === null
      ? 'Somebody else can book the seats at once.'
      : `You get ${amount} back${card === '' ? '' : ` on the card ending in ${card}`}. Somebody else can buy the seats at once.`,
  yes: (amount: string | null) => (amount === null ? 'Cancel the order' : `Cancel and refund ${amount}`),
  no: 'Keep them',
};
