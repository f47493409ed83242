/**
 * The services of the shop. The local stack, the package, the console, the recovery, the AsyncAPI document and the tests of
 * the deployments follow from this table. `npx nx g consumer` adds a row.
 */
export interface TopicReader {
  readonly topic: string;
  /** The default group. Without one, the service commits no offsets. */
  readonly group?: string;
  /** Name under which the consumer stores its position in the database. */
  readonly position?: string;
  /** The service assigns partitions to itself, so its group is always empty. */
  readonly hasNoMembers?: boolean;
  /**
   * A shop can run without this group, so the console reports it only if the cluster knows it. The console looks for it
   * only under its default name.
   */
  readonly isOptional?: boolean;
}

export interface ShopService {
  /** Of its folder in apps/, its process, its container and its deployment. */
  readonly name: string;
  readonly reads?: readonly TopicReader[];
  readonly writes?: readonly string[];
}

export const shopServices: readonly ShopService[] = [
  {
    name: 'booking-api',
    reads: [{ topic: 'waiting-room' }],
    writes: ['reservation-events', 'simulated-payments', 'waiting-room'],
  },
  {
    name: 'reservation-worker',
    reads: [
      { topic: 'reservation-events', group: 'db-writer', position: 'reservations' },
      { topic: 'shop-changes', group: 'shop-changes', position: 'changes', isOptional: true },
    ],
    writes: ['reservation-events.dlq'],
  },
  { name: 'outbox-relay', writes: ['payment-events', 'refund-events', 'reservation-events', 'shop-changes'] },
  {
    name: 'fulfilment',
    reads: [
      { topic: 'refund-events', group: 'refund-notifier', position: 'refunds' },
      { topic: 'payment-events', group: 'payments', position: 'payments', isOptional: true },
      { topic: 'payment-events', group: 'mail', position: 'mail', isOptional: true },
      { topic: 'simulated-payments' },
    ],
    writes: ['simulated-payments'],
  },
  { name: 'payment-simulator' },
  {
    name: 'event-statistics',
    reads: [
      { topic: 'reservation-events', group: 'event-statistics', isOptional: true },
      { topic: 'event-statistics' },
    ],
    writes: ['event-statistics'],
  },
  {
    name: 'seat-projector',
    reads: [
      { topic: 'reservation-events', group: 'seat-map', hasNoMembers: true },
      { topic: 'refund-events', group: 'seat-map', hasNoMembers: true },
      { topic: 'reservation-events', group: 'seat-states', isOptional: true },
      { topic: 'refund-events', group: 'seat-states', isOptional: true },
      { topic: 'reservation-events.dlq' },
      { topic: 'seat-states' },
    ],
    writes: ['seat-states'],
  },
  // It can read any topic.
  { name: 'console' },
];

/** Every consumer group, once for each of its topics. */
export const shopGroups = shopServices.flatMap(({ name: service, reads = [] }) =>
  reads.flatMap(({ group, ...reader }) => (group === undefined ? [] : [{ service, group, ...reader }])),
);

/** The limit of `--apis`. Each process has its own connections to the local PostgreSQL. */
export const MAX_APIS = 8;
