/** Prints the plan of a restore. */
import { isOwnMigration, readMigrations } from '@seatlog/booking-database';
import {
  type Harm,
  idsOf,
  missingSecrets,
  objectsAfter,
  ownerOf,
  type PlanFacts,
  type PlanNames,
  type ShopContents,
  shopObjects,
  tablesAmong,
} from '@seatlog/recovery/operations';
import { counted } from '../counted.ts';

const MAX_LISTED = 10;

const OWNERS: Readonly<Record<ReturnType<typeof ownerOf>, string>> = {
  'this shop': 'The backup is of this shop.',
  'another shop': 'The backup is of another shop, or this shop was set up again and has sold tickets since.',
  unknown: 'This shop has no orders of its own, so it becomes the shop of the backup.',
};

export function describePlan(facts: PlanFacts, { createdAt, database, saveTo, publications }: PlanNames): string {
  const { backup, present, undoProblem } = facts;
  // An absolute path of a container would not exist on the operator's machine.
  const place = saveTo === '.' ? 'the current folder.' : saveTo;
  const undo = saveTo === null ? 'There is nothing to save.' : `The present tables are first saved in ${place}`;
  const rows = {
    Backup: `${summarize(backup)}, from ${createdAt}`,
    Events: abridged(backup.events.map(({ id }) => id)).join(', '),
    Replaces: `${summarize(present)} in ${database}`,
    Shop: OWNERS[ownerOf(facts)],
    Log: describeLog(facts),
    Secrets: describeSecrets(facts),
    Access: describeAccess(facts),
    Replicas:
      publications.length === 0
        ? ''
        : `Subscribers of ${publications.join(', ')} are not taken back, so they must copy the tables again.`,
    Loses: lesserLosses(facts).join(`\n${' '.repeat(10)}`),
    Undo: undoProblem === null ? undo : '',
  };
  return Object.entries(rows)
    .map(([label, text]) => (text === '' ? '' : `${label.padEnd(10)}${text}\n`))
    .join('');
}

export function describeHarm({ name, text, items, remedy }: Harm, isAccepted: boolean): string {
  const head = isAccepted ? `! ${name} (accepted)` : `✗ ${name}`;
  const lines = [`${head}: ${text}`, ...abridged(items).map((item) => `    ${item}`)];
  return `${lines.join('\n')}\n${isAccepted ? '' : `  ${remedy}\n`}`;
}

export function summarize({ reservations, events }: ShopContents): string {
  return `${countOrders(reservations)} of ${counted(events.length, 'event')}`;
}

function describeLog({ backup, replay: { orders, failure } }: PlanFacts): string {
  if (failure !== undefined) return `Not compared: ${failure}`;
  if (orders.deleted > 0)
    return `It does not reach back to the backup: retention has deleted ${counted(orders.deleted, 'record')} of orders.`;
  const known = idsOf(backup.reservations);
  const added = countOrders([...orders.found].flatMap(([id, order]) => (known.has(id) ? [] : order)));
  if (!orders.hasDiverged && backup.positions.every(({ topicId }) => topicId === null))
    return `The backup does not say which log it belongs to. The replay of this one adds ${added}.`;
  if (!orders.hasDiverged) return `It continues the backup, and its replay brings back ${added}.`;
  if (backup.positions.some(({ topicId }) => topicId !== null && topicId === orders.topicId))
    return `It has lost records that the backup has. The orders of the backup stay, and its replay adds ${added}.`;
  const kind = orders.found.size === 0 ? 'It is empty.' : `It is another log, and its replay adds ${added}.`;
  return `${kind} What the shop of the backup has sold or admitted afterwards does not come back.`;
}

function describeSecrets(facts: PlanFacts): string {
  if (facts.backup.secrets.length === 0) return 'Not compared: the backup does not say what has signed its tickets.';
  if (facts.secrets === null) return 'Not compared: TOKEN_SECRET is not set. The shop needs that of the backup.';
  const missing = missingSecrets(facts);
  return missing.length === 0
    ? 'This shop accepts the tickets of the backup.'
    : `This shop lacks a secret of the backup (fingerprint ${missing.join(', ')}).`;
}

function describeAccess({ backup, present, lostAccess }: PlanFacts): string {
  if (present.owners.length === 0)
    return `The tables get the owner ${backup.owners[0]?.name}, and the grants of the backup.`;
  return lostAccess.length === 0 ? 'The tables keep their present owners, grants and publications.' : '';
}

/** What is lost without harm to a ticket. */
function lesserLosses({ backup, present, replay: { admissions: changes } }: PlanFacts): string[] {
  const contacts = idsOf(present.contacts).difference(idsOf(backup.contacts)).size;
  const mayLoseChanges = present.events.length > 0 && (changes.hasDiverged || changes.deleted > 0);
  const tables = tablesAmong(shopObjects());
  const ownTables =
    present.events.length === 0 ? [] : tablesAmong(objectsAfter(readMigrations().filter(isOwnMigration)));
  const triggersOf = ({ triggers }: ShopContents): Set<string> =>
    new Set(triggers.flatMap(({ name, table }) => (tables.includes(table) ? `your trigger ${name} on ${table}` : [])));
  return [
    ...(contacts > 0 ? [`names and addresses of ${counted(contacts, 'order')}, except those of the last hour`] : []),
    ...(mayLoseChanges ? ['changes of events, erasures and actions of operators that the log lacks'] : []),
    ...ownTables.map((table) => `changes to your table ${table} since the backup`),
    ...triggersOf(present).difference(triggersOf(backup)),
  ];
}

function countOrders(reservations: readonly { readonly orderId: string }[]): string {
  return counted(new Set(reservations.map(({ orderId }) => orderId)).size, 'order');
}

export function abridged(items: readonly string[]): readonly string[] {
  return items.length <= MAX_LISTED ? items : [...items.slice(0, MAX_LISTED), `and ${items.length - MAX_LISTED} more`];
}
