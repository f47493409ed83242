import type { Hop, Journey } from '@seatlog/contracts';

interface StepContext {
  readonly journey: Journey;
  readonly hop: Hop;
  /** When each broker had the record. */
  readonly copies: readonly Hop[];
  readonly committed: Hop | undefined;
  readonly isRefund: boolean;
}

interface Outcome {
  readonly shownAt: number | null;
  readonly end: number;
  readonly returned: 'refund' | 'release' | null;
}

const list = (items: readonly (string | number)[]): string =>
  new Intl.ListFormat('en-GB', { type: 'conjunction' }).format(items.map(String));

const ms = (value: number): string => value.toFixed(1);

function describeRecord({ journey, copies }: StepContext): string {
  const [record] = journey.seats;
  if (record === undefined) return '';
  const brokers = copies.map(({ by, at = 0 }) => `${by.replace('-', ' ')} at ${ms(at)}`);
  const place = `Partition ${record.partition} at ${record.offset}`;
  return brokers.length === 0 ? place : `${place}: ${brokers.join(', ').replaceAll(', broker', ',')}`;
}

const notes: Partial<Record<Hop['what'], (context: StepContext) => string>> = {
  lock: ({ journey }) => {
    const epochs = journey.seats.flatMap(({ epoch }) => epoch ?? []);
    const seats = journey.seats.length === 1 ? 'Your seat is locked' : 'Your seats are locked together';
    return epochs.length === 0 ? seats : `${seats}, ${epochs.length === 1 ? 'epoch' : 'epochs'} ${list(epochs)}`;
  },
  payment: () => 'The provider reserves the money',
  publish: describeRecord,
  response: ({ isRefund }) => (isRefund ? 'Cancellation accepted' : 'Order accepted'),
  read: ({ hop: { records = 1 } }) =>
    records === 1
      ? 'Read the record'
      : `Read together with ${records - 1} other ${records === 2 ? 'record' : 'records'}`,
  row: ({ isRefund, committed }) => {
    if (isRefund) return 'Reservation ended, and any refund noted in the same transaction';
    return committed?.offset === undefined ? 'Written' : `Written, then offset ${committed.offset} committed`;
  },
  outbox: () => 'Refund notice picked up by the relay',
  relay: () => 'Refund notice published',
  'seat-map': () => 'Shown as sold to everyone',
  'seat-free': () => 'Shown as available to everyone',
  capture: () => 'Through the outbox: the provider takes the money',
  refund: () => 'Through the outbox: the provider confirms the refund',
  release: () => 'Through the outbox: the provider releases the money',
};

export const journeyTexts = {
  steps: {
    lock: 'Lock in Redis',
    payment: 'Authorization',
    publish: 'Log in the broker',
    response: 'Response',
    read: 'Worker',
    row: 'Row in PostgreSQL',
    outbox: 'Outbox',
    relay: 'Relay',
    'seat-map': 'Seat map',
    'seat-free': 'Seats free',
    capture: 'Capture',
    refund: 'Refund',
    release: 'Release',
  },
  notes: (what: Hop['what'], context: StepContext) => notes[what]?.(context) ?? '',
  response: 'response',
  ms,
  unit: (value: number) => `${value} ms`,
  took: (value: number) =>
    value < 1000 ? `${value < 100 ? ms(value) : value.toFixed(0)} ms` : `${(value / 1000).toFixed(1)} s`,
  headline: ({ shownAt, end, returned }: Outcome, isRefund: boolean) => {
    if (!isRefund) return shownAt === null ? `${ms(end)} ms so far` : `${ms(shownAt)} ms from click to seat map`;
    const money = { refund: 'Refunded', release: 'Not charged', none: 'The order has ended' }[returned ?? 'none'];
    return shownAt === null ? money : `${money}, and the seats are free again after ${ms(shownAt)} ms`;
  },
  waited: (respondedAt: number) => `You waited ${ms(respondedAt)} ms. The rest ran in the background.`,
  /** For screen readers: the bar of a step. */
  duration: (from: number, to: number) => `from ${ms(from)} to ${ms(to)} ms`,
};
