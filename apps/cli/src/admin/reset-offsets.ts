import { type CommandUnknownOpts, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { Admin, TopicPartition, TopicPartitionOffset } from '@seatlog/kafka-client';
import { parseDate, parseDuration, readTextFile, terminalLines } from '@seatlog/runtime';
import { integer, optionValue, repeated } from '../arguments.ts';
import type { Context } from '../context.ts';
import { OperationError, UsageError } from '../failures.ts';
import {
  byPartition,
  listOffsets,
  type OffsetLookup,
  offsetLookup,
  partitionName,
  selectPartitions,
} from '../partitions.ts';
import { table } from '../table.ts';
import { findGroup, groupCommand, rejectActiveGroup, selectGroups } from './group-selection.ts';

const TARGETS = ['toEarliest', 'toLatest', 'toCurrent', 'toOffset', 'shiftBy', 'toDatetime', 'byDuration', 'fromFile'];

type ResetOptions = ReturnType<ReturnType<typeof defineCommand>['opts']>;

function defineCommand(parent: CommandUnknownOpts) {
  const { MIN_SAFE_INTEGER, MAX_SAFE_INTEGER } = Number;
  return groupCommand(parent, 'reset-offsets')
    .alias('reset')
    .description('set the offsets of an inactive group; only prints the plan without --execute')
    .option('-t, --topic <topic[:0,1]>', 'topic, optionally with partitions (repeatable)', repeated)
    .addOption(new Option('--all-topics', 'all partitions with a committed offset').conflicts('topic'))
    .option('--to-earliest', 'start of the log')
    .option('--to-latest', 'end of the log')
    .option('--to-current', 'committed offset')
    .option('--to-offset <n>', 'this offset', integer(0, MAX_SAFE_INTEGER))
    .option(
      '--shift-by <n>',
      'committed offset plus n, which may be negative',
      integer(MIN_SAFE_INTEGER, MAX_SAFE_INTEGER),
    )
    .option('--to-datetime <time>', 'first record since 2026-05-01T18:00:00.000 (UTC without a zone)', parseDatetime)
    .option(
      '--by-duration <duration>',
      'first record within a duration, such as 15m or PT15M',
      optionValue(parseDuration),
    )
    .addOption(new Option('--from-file <file>', 'offsets from the output of --export').conflicts('topic'))
    .option('--export', 'print the plan as CSV')
    .addOption(new Option('--dry-run', 'only print the plan (default)').conflicts('execute'))
    .option('--execute', 'commit the offsets');
}

export function addResetOffsets(parent: CommandUnknownOpts, context: Context): void {
  defineCommand(parent).action(async (args, options) => {
    validate(options);
    // The CSV library is loaded on demand, to keep the start of other commands short.
    const csv = await import('./offsets-csv.ts');
    const { fromFile } = options;
    const fileRows =
      fromFile === undefined ? null : csv.parseOffsetsCsv(readTextFile(fromFile), fromFile, context.note);
    const admin = await context.admin();
    const groupIds = await selectGroups(admin, args, options);
    const fileOffsets = fileRows === null ? null : csv.offsetsByGroup(fileRows, groupIds, context.note);
    const plans = new Map<string, TopicPartitionOffset[]>();
    for (const groupId of groupIds) {
      rejectActiveGroup(await findGroup(admin, groupId));
      const base = fileOffsets?.get(groupId) ?? (await admin.fetchOffsets(groupId));
      plans.set(groupId, await planReset(admin, base, options, context));
    }
    const offsets = [...plans].flatMap(([groupId, plan]) => plan.map((entry) => ({ groupId, ...entry })));
    if (offsets.length === 0) {
      throw new OperationError('there are no offsets to reset', 'check the group id, or name a topic with --topic');
    }
    if (options.execute) for (const [groupId, plan] of plans) await admin.commitOffsets(groupId, plan);

    const rows = offsets.map(({ groupId, topic, partition, offset }) => [groupId, topic, partition, offset]);
    if (options.export && context.isText) {
      const text = csv.formatOffsetsCsv(rows.map((row) => row.slice(plans.size === 1 ? 1 : 0)));
      // A file must have the exact group ids, so that it can be read again.
      await context.write(context.terminal.stdout.isTTY ? terminalLines(text) : text);
    } else {
      const lines = ['', ...table({ GROUP: 15, TOPIC: 15, PARTITION: 10, 'NEW-OFFSET': 0 }, rows)];
      await context.result('groups.reset-offsets', { dryRun: !options.execute, offsets }, lines);
    }
    if (!options.execute) context.note('Nothing was changed. Add --execute to commit these offsets.');
  });
}

function validate(options: ResetOptions): void {
  if (TARGETS.filter((target) => target in options).length !== 1) {
    throw new UsageError(
      'exactly one target is required',
      'use --to-earliest, --to-latest, --to-current, --to-offset, --shift-by, --to-datetime, --by-duration or --from-file',
    );
  }
  if (!options.topic && !options.allTopics && !options.fromFile) {
    throw new UsageError('missing topic', 'add --topic <name> or --all-topics');
  }
}

/** Returns the new offsets, limited to the range of each log. */
async function planReset(
  admin: Admin,
  base: Parameters<typeof offsetLookup>[0],
  options: ResetOptions,
  context: Context,
): Promise<TopicPartitionOffset[]> {
  const partitions = options.topic === undefined ? base : await selectPartitions(admin, options.topic);
  const [earliest, latest, target] = await Promise.all([
    listOffsets(admin, partitions, 'earliest'),
    listOffsets(admin, partitions, 'latest'),
    targetOffsets(admin, partitions, offsetLookup(base), options),
  ]);
  return partitions.toSorted(byPartition).map((one) => {
    const end = latest(one) ?? 0;
    const wanted = target(one) ?? end;
    const offset = Math.min(Math.max(wanted, earliest(one) ?? 0), end);
    if (offset !== wanted) context.note(`warning: offset ${wanted} is outside ${partitionName(one)}; using ${offset}`);
    return { topic: one.topic, partition: one.partition, offset };
  });
}

/** In the result, null means the end of the log. */
async function targetOffsets(
  admin: Admin,
  partitions: readonly TopicPartition[],
  current: OffsetLookup,
  { toEarliest, toLatest, toOffset, toDatetime, byDuration, shiftBy }: ResetOptions,
): Promise<OffsetLookup> {
  if (toEarliest) return listOffsets(admin, partitions, 'earliest');
  if (toLatest) return () => null;
  if (toOffset !== undefined) return () => toOffset;
  if (toDatetime !== undefined) return listOffsets(admin, partitions, toDatetime);
  if (byDuration !== undefined) return listOffsets(admin, partitions, Math.max(Date.now() - Math.round(byDuration), 0));
  if (shiftBy === undefined) return current;
  return (partition) => {
    const offset = current(partition);
    if (offset !== null) return offset + shiftBy;
    throw new OperationError(`${partitionName(partition)} has no offset to shift`, 'use --all-topics or --to-offset');
  };
}

function parseDatetime(text: string): number {
  const time = optionValue(parseDate)(text);
  if (time < 0) throw new InvalidArgumentError('Expected a time since 1970.');
  return time;
}
