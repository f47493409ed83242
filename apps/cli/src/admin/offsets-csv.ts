/** The CSV of `reset-offsets`: `[group,]topic,partition,offset`, as Kafka's tool writes it and spreadsheets save it. */
import type { TopicPartitionOffset } from '@seatlog/kafka-client';
import { bareValue, InputError, inputAt, parseInteger, parseLong, quoted } from '@seatlog/runtime';
import { stringify } from 'csv-stringify/sync';
import { MAX_INT32 } from '../arguments.ts';
import type { CsvRow } from '@seatlog/event-files/csv';
import { rowsOf } from '../csv-rows.ts';
import { partitionName } from '../partitions.ts';

export interface OffsetRow extends TopicPartitionOffset {
  /** File and line, for messages. */
  readonly place: string;
  /** null if the row applies to every group. */
  readonly group: string | null;
}

type Note = (line: string) => void;
type Columns = Readonly<Record<'group' | 'topic' | 'partition' | 'offset' | 'count', number>>;

const FORMAT = 'write [group,]topic,partition,offset in each row';
const DELIMITERS = [',', ';', '\t', '|'];
const MAX_NAMED_GROUPS = 5;
/** The apostrophe with which the export keeps a spreadsheet from reading a name as a formula. */
const FORMULA_GUARD = /^'(?=[=+\-@\t\r＝＋－＠])/;

export function formatOffsetsCsv(rows: readonly (readonly (string | number)[])[]): string {
  return stringify([...rows], { escape_formulas: true });
}

/** Throws an `InputError` with the line of a row that is not an offset. Only blank rows are skipped without a note. */
export function parseOffsetsCsv(text: string, file: string, note: Note): OffsetRow[] {
  const rows = rowsOf(text, file, { delimiters: DELIMITERS, minCells: 3, hint: FORMAT });
  const headerIndex = rows.findIndex((row) => columnsOf(row) !== null);
  const header = rows[headerIndex];
  // Without a header, a title must not end in a number, because it could be a damaged row.
  const firstData =
    header === undefined ? rows.findIndex(({ cells }) => cells.length > 1 || /\d\W*$/.test(cells.join())) : headerIndex;
  const titles = rows.slice(0, Math.max(firstData, 0)).filter(({ cells }) => cells.filter(Boolean).length < 3);
  if (titles.length > 0) note(`warning: ignoring ${titles.length} title row(s) in ${file}`);
  const skipped = new Set(titles);
  const columns = header === undefined ? null : columnsOf(header);
  const offsets = rows
    // Exports that were joined repeat their header.
    .filter((row) => !skipped.has(row) && row.cells.join() !== header?.cells.join())
    .map(({ line, cells }) => {
      const place = `${file}, line ${line}`;
      return { place, ...inputAt(place, () => offsetOf(cells, columns)) };
    });
  if (offsets.length === 0) throw new InputError('INVALID_LINE', `${file} has no offsets`, FORMAT);
  return offsets;
}

/** Returns the offsets of each group. Notes the rows of other groups, and refuses those that look like a typo. */
export function offsetsByGroup(
  rows: readonly OffsetRow[],
  groupIds: readonly string[],
  note: Note,
): Map<string, TopicPartitionOffset[]> {
  const plans = new Map(groupIds.map((groupId) => [groupId, new Map<string, OffsetRow>()]));
  const others: OffsetRow[] = [];
  for (const row of rows) {
    const { group } = row;
    const names = group === null ? [] : [group, group.replace(FORMULA_GUARD, ''), bareValue(group)];
    const targets = group === null ? groupIds : names.filter((name) => plans.has(name)).slice(0, 1);
    if (targets.length === 0) others.push(row);
    for (const plan of targets.map((groupId) => plans.get(groupId))) {
      const earlier = plan?.get(partitionName(row));
      if (earlier !== undefined && earlier.offset !== row.offset) {
        const problem = `${row.place}: ${partitionName(row)} already has the offset ${earlier.offset}`;
        throw new InputError('INVALID_LINE', problem, 'keep one row for each partition');
      }
      plan?.set(partitionName(row), row);
    }
  }
  const byLowerCase = new Map(groupIds.map((groupId) => [groupId.toLowerCase(), groupId]));
  for (const row of others) {
    const similar = byLowerCase.get(bareValue(row.group ?? '').toLowerCase());
    if (similar === undefined || plans.get(similar)?.has(partitionName(row)) === true) continue;
    const problem = `${row.place}: the group ${quoted(row.group ?? '')} differs from ${quoted(similar)} in letter case`;
    throw new InputError('INVALID_LINE', problem, 'correct the group id, or remove the row');
  }
  if (others.length > 0) {
    const names = [...new Set(others.map(({ group }) => group ?? ''))];
    const list = [...names.slice(0, MAX_NAMED_GROUPS).map(quoted), ...(names.length > MAX_NAMED_GROUPS ? ['…'] : [])];
    note(`warning: ignoring ${others.length} row(s) of other groups: ${list.join(', ')}`);
  }
  return new Map([...plans].map(([groupId, plan]) => [groupId, [...plan.values()]]));
}

/** Returns the positions of the columns, or null if the row is not a header. */
function columnsOf({ cells }: CsvRow): Columns | null {
  const names = cells.map((cell) => cell.toLowerCase().replaceAll(/[^a-z]/g, ''));
  const find = (pattern: RegExp): number => names.findIndex((name) => pattern.test(name));
  const topic = find(/^topic(name)?$/);
  const partition = find(/^partition(id)?$/);
  const offset = [/^newoffset$/, /^offset$/, /^(current|committed)offset$/].map(find).find((index) => index >= 0);
  if (topic < 0 || partition < 0 || offset === undefined) return null;
  return { group: find(/group/), topic, partition, offset, count: cells.length };
}

function offsetOf(cells: readonly string[], header: Columns | null): Omit<OffsetRow, 'place'> {
  const invalid = (problem: string): InputError => new InputError('INVALID_LINE', problem, FORMAT);
  if (header !== null && cells.length > header.count) throw invalid('the row has more cells than the header');
  if (header === null && cells.length < 3) throw invalid(`${quoted(cells.join())} has fewer than three cells`);
  const [topicText = '', partition = '', offset = ''] =
    header === null ? cells.slice(-3) : [cells[header.topic], cells[header.partition], cells[header.offset]];
  const topic = bareValue(topicText).replace(FORMULA_GUARD, '');
  if (!/^[\w.-]+$/.test(topic)) throw invalid(`${quoted(topic)} is not the name of a topic`);
  if (header === null && cells.length > 4 && /^\d+$/.test(topic)) throw invalid('the row has more than four cells');
  // Exports without quotes spread a group id with commas over several cells.
  const leading = cells.slice(0, -3).join(',') || null;
  const group = header === null ? leading : header.group < 0 ? null : (cells[header.group] ?? '');
  if (header === null ? cells.length > 3 && group === null : group === '') throw invalid('the group is missing');
  return {
    group,
    topic,
    partition: inputAt('partition', () => parseInteger(partition, { min: 0, max: MAX_INT32 })),
    offset: inputAt('offset', () => parseOffset(offset)),
  };
}

function parseOffset(text: string): number {
  if (/\de\+?\d/i.test(text)) {
    const hint = 'format the column as a number without decimals, and enter the offset again';
    throw new InputError('INVALID_VALUE', `${quoted(text)} may have been rounded by a spreadsheet`, hint);
  }
  const offset = parseLong(text);
  if (offset < 0n) throw new InputError('INVALID_VALUE', `${offset} is negative`, 'use at least 0');
  return Number(offset);
}
