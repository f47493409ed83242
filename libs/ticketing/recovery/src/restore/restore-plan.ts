/** The plan of a restore (T22): what it would do to this shop. Pure, and the same for `restore` and `restore --check`. */
import type { HarmName } from './harms.ts';
import type { ReplayPreview, TopicPreview } from './replay-preview.ts';
import type { ShopContents } from './shop-contents.ts';

export interface PlanFacts {
  readonly backup: ShopContents;
  /** It must have been read before `replay`, so that the log has each order that has arrived meanwhile. */
  readonly present: ShopContents;
  readonly replay: ReplayPreview;
  /** Fingerprints of the secrets that this shop accepts; null if they are unknown. */
  readonly secrets: readonly string[] | null;
  readonly tablesWithoutRows: readonly string[];
  /** The owners, grants and publications that the restored tables could not get, each with the reason. */
  readonly lostAccess: readonly string[];
  /** Why the present tables cannot be saved. */
  readonly undoProblem: string | null;
}

export interface Harm {
  readonly name: HarmName;
  readonly text: string;
  /** What it affects, such as orders. */
  readonly items: readonly string[];
  readonly remedy: string;
}

export function findHarms(facts: PlanFacts): Harm[] {
  const checks = [
    otherShop,
    lostOrders,
    cancelledOrders,
    revivedTickets,
    invalidTickets,
    missingRows,
    changedAccess,
    noUndo,
  ];
  return checks.flatMap((check) => check(facts) ?? []);
}

/** A shop has no id, but no two shops have the same topic id, reservation, or event with the same time of creation. */
export function ownerOf({ backup, present, replay }: PlanFacts): 'this shop' | 'another shop' | 'unknown' {
  const marksOf = ({ events, reservations, positions }: ShopContents): string[] => [
    ...positions.flatMap(({ topicId }) => topicId || []),
    ...events.map(({ id, createdAt }) => `${id} ${createdAt}`),
    ...reservations.map(({ id }) => id),
  ];
  const own = new Set([...marksOf(present), replay.orders.topicId]);
  if (marksOf(backup).some((mark) => own.has(mark))) return 'this shop';
  // The backup of an early release names no topic id, so the orders in the log may be its own.
  const hasOtherLog = replay.orders.hasDiverged && replay.orders.found.size > 0;
  return present.reservations.length > 0 || hasOtherLog ? 'another shop' : 'unknown';
}

export function missingSecrets({ backup, secrets }: PlanFacts): string[] {
  return [...new Set(backup.secrets.map(({ signs }) => signs))].filter((each) => secrets?.includes(each) === false);
}

export function idsOf(rows: readonly { readonly id: string }[]): Set<string> {
  return new Set(rows.map(({ id }) => id));
}

function otherShop(facts: PlanFacts): Harm | null {
  if (ownerOf(facts) !== 'another shop') return null;
  return {
    name: 'other-shop',
    text: 'The orders in the log of this shop would be mixed with those of the backup.',
    items: [],
    remedy: 'Check the file and DATABASE_URL. On a new machine, restore before the first start of the shop.',
  };
}

function lostOrders({ backup, present, replay: { orders, failure } }: PlanFacts): Harm | null {
  const kept = idsOf(backup.reservations);
  const items = byOrder(
    present.reservations.filter(({ id, isLive }) => isLive && !kept.has(id) && !orders.found.has(id)),
  );
  if (items.length === 0 && orders.deleted === 0) return null;
  if (failure !== undefined) {
    const text = 'These orders are not in the backup. They would be lost unless the log has them.';
    return { name: 'lost-orders', text, items, remedy: 'Set BROKERS to the running brokers of this shop.' };
  }
  const closed = orders.deleted > 0 ? ' The shop would stay closed until `seatlog recover --accept-loss`.' : '';
  const text = `Orders that are neither in the backup nor in the log would be lost.${closed}`;
  return { name: 'lost-orders', text, items, remedy: 'Use a newer backup.' };
}

/** In a log that continues the backup, a seat is only sold again after its earlier order has ended. */
function cancelledOrders({ backup, replay: { orders, endings } }: PlanFacts): Harm | null {
  if (!orders.hasDiverged) return null;
  const known = idsOf(backup.reservations);
  const live = backup.reservations.filter(({ id, isLive }) => isLive && !endings.found.has(id));
  const owners = new Map(live.map(({ seatId, orderId }) => [seatId, orderId]));
  const items = [...orders.found]
    .filter(([id, { seatId }]) => owners.has(seatId) && !known.has(id))
    .map(([, { seatId, orderId }]) => `${seatId}: order ${owners.get(seatId)} of the backup, and order ${orderId}`);
  if (items.length === 0) return null;
  return {
    name: 'cancelled-orders',
    text: 'These seats have two buyers. One order would be cancelled with all its seats, usually that of the backup.',
    items: items.sort(),
    remedy: 'To keep the first buyers, cancel the later orders in the back office, and restore as on a new machine.',
  };
}

function revivedTickets({ backup, present, replay }: PlanFacts): Harm | null {
  // What a complete topic lacks is still in the outbox, which is rarely empty during a sale.
  const isLost = ({ hasDiverged, deleted, found }: TopicPreview<string>, id: string): boolean =>
    (hasDiverged || deleted > 0) && !found.has(id);
  const ended = idsOf(present.reservations.filter(({ isLive }) => !isLive));
  const used = idsOf(present.admissions).difference(idsOf(backup.admissions));
  const revived = backup.reservations.filter(
    ({ id, isLive }) =>
      isLive && ((ended.has(id) && isLost(replay.endings, id)) || (used.has(id) && isLost(replay.admissions, id))),
  );
  if (revived.length === 0) return null;
  return {
    name: 'revived-tickets',
    text: 'These tickets were used or cancelled since the backup. No record of that was found, so they would be valid again.',
    items: byOrder(revived),
    remedy: 'Use a newer backup.',
  };
}

function invalidTickets(facts: PlanFacts): Harm | null {
  if (missingSecrets(facts).length === 0 || !facts.backup.reservations.some(({ isLive }) => isLive)) return null;
  return {
    name: 'invalid-tickets',
    text: 'The codes and links that the buyers have would be refused, also at the door.',
    items: [],
    remedy: 'Give this shop the TOKEN_SECRET and any FORMER_TOKEN_SECRETS of the shop that was backed up.',
  };
}

function missingRows({ tablesWithoutRows: items }: PlanFacts): Harm | null {
  if (items.length === 0) return null;
  const text = 'The dump leaves out the rows of these tables, so they would be empty.';
  return { name: 'missing-rows', text, items, remedy: 'Use a file of `seatlog backup`.' };
}

function changedAccess({ lostAccess: items }: PlanFacts): Harm | null {
  if (items.length === 0) return null;
  const text = 'The restored tables would lack the following, and an undo would not bring it back.';
  return { name: 'changed-access', text, items, remedy: 'If a permission is missing, restore as an administrator.' };
}

function noUndo({ undoProblem }: PlanFacts): Harm | null {
  return undoProblem === null ? null : undoHarm(undoProblem);
}

export function undoHarm(problem: string): Harm {
  const text = `The present tables cannot be saved: ${problem}`;
  return { name: 'no-undo', text, items: [], remedy: 'Correct that, or name another place with --save-to.' };
}

function byOrder(reservations: ShopContents['reservations']): string[] {
  const orders = Map.groupBy(reservations, ({ orderId }) => orderId);
  return Array.from(
    orders,
    ([id, rows]) =>
      `order ${id}: ${rows
        .map(({ seatId }) => seatId)
        .sort()
        .join(', ')}`,
  ).sort();
}
