import { type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import type { Admin, GroupDescription, TopicPartition } from '@seatlog/kafka-client';
import { repeated } from '../arguments.ts';
import { parseList } from '@seatlog/runtime';
import type { Context } from '../context.ts';
import { byPartition, listOffsets, offsetLookup, partitionName, selectPartitions } from '../partitions.ts';
import { table } from '../table.ts';
import { groupCommand, listConsumerGroups, rejectActiveGroup, requireGroup, selectGroups } from './group-selection.ts';
import { addResetOffsets } from './reset-offsets.ts';

export function addGroupsCommand(program: CommandUnknownOpts, context: Context): void {
  const groups = program
    .command('groups')
    .aliases(['group', 'consumer-groups'])
    .description('show consumer groups and their lag, or reset their offsets');
  for (const add of [addList, addDescribe, addResetOffsets, addDeleteOffsets, addDelete]) add(groups, context);
}

function addList(parent: CommandUnknownOpts, context: Context): void {
  parent
    .command('list')
    .description('print the ids of consumer groups')
    .option('--state [states]', 'also print the state, and optionally filter by it, such as stable,empty')
    .option('--type [types]', 'also print the protocol, and optionally filter by it: classic or consumer')
    .action(async (options) => {
      const all = await listConsumerGroups(await context.admin());
      const groups = all.filter(({ state, type }) => matches(options.state, state) && matches(options.type, type));
      const columns = { GROUP: 25, ...(options.type && { TYPE: 20 }), ...(options.state && { STATE: 0 }) };
      const rows = groups.map(({ groupId, type, state }) => [
        groupId,
        ...(options.type ? [type] : []),
        ...(options.state ? [state] : []),
      ]);
      const lines = options.type || options.state ? table(columns, rows) : groups.map(({ groupId }) => groupId);
      await context.result('groups.list', { groups }, lines);
    });
}

function matches(filter: string | true | undefined, value: string | null): boolean {
  return typeof filter !== 'string' || parseList(filter.toLowerCase()).includes(value?.toLowerCase() ?? '');
}

function addDescribe(parent: CommandUnknownOpts, context: Context): void {
  groupCommand(parent, 'describe')
    .alias('lag')
    .description('print offsets and lag, members, or the state')
    .addOption(new Option('--offsets', 'offsets and lag (default)').conflicts(['members', 'state']))
    .addOption(new Option('--members', 'members').conflicts('state'))
    .option('--state', 'coordinator, assignor and state')
    .option('--verbose', 'with --members: also print their partitions')
    .action(async (args, options) => {
      const admin = await context.admin();
      const groups = [];
      const lines: string[] = [];
      for (const groupId of await selectGroups(admin, args, options)) {
        const group = await requireGroup(admin, groupId);
        const offsets = await readLag(admin, group);
        groups.push({ ...group, totalLag: offsets.reduce((sum, { lag }) => sum + (lag ?? 0), 0), offsets });
        if (group.members.length === 0) context.note(`Consumer group '${groupId}' has no active members.`);
        if (options.state) lines.push('', ...stateTable(group));
        else if (options.members) lines.push('', ...memberTable(group, options.verbose === true));
        else lines.push('', ...lagTable(groupId, offsets));
      }
      await context.result('groups.describe', { groups }, lines);
    });
}

function addDeleteOffsets(parent: CommandUnknownOpts, context: Context): void {
  groupCommand(parent, 'delete-offsets')
    .description('delete the offsets of topics that a group no longer consumes')
    .requiredOption('-t, --topic <topic[:0,1]>', 'topic, optionally with partitions (repeatable)', repeated)
    .option('--dry-run', 'only print what would be deleted')
    .action(async (args, { topic, dryRun = false, ...options }) => {
      const admin = await context.admin();
      const groups = await selectGroups(admin, args, options);
      const partitions = await selectPartitions(admin, topic);
      for (const groupId of groups) {
        await (dryRun ? requireGroup(admin, groupId) : admin.deleteOffsets(groupId, partitions));
      }
      const names = partitions.map(partitionName).join(', ');
      const lines = groups.map((id) => `${dryRun ? 'Would delete' : 'Deleted'} offsets of group ${id}: ${names}.`);
      await context.result('groups.delete-offsets', { dryRun, groups, partitions }, lines);
    });
}

function addDelete(parent: CommandUnknownOpts, context: Context): void {
  groupCommand(parent, 'delete')
    .description('delete inactive groups with their offsets')
    .option('--dry-run', 'only print what would be deleted')
    .action(async (args, { dryRun = false, ...options }) => {
      const admin = await context.admin();
      const groups = await selectGroups(admin, args, options);
      for (const groupId of groups) rejectActiveGroup(await requireGroup(admin, groupId));
      if (!dryRun) await admin.deleteGroups(groups);
      const names = groups.map((groupId) => `'${groupId}'`).join(', ');
      await context.result('groups.delete', { dryRun, groups }, [
        dryRun
          ? `Would delete consumer groups (${names}).`
          : `Deletion of requested consumer groups (${names}) was successful.`,
      ]);
    });
}

/** Returns a row for each partition that is assigned to a member or has a committed offset. */
async function readLag(admin: Admin, { groupId, members }: GroupDescription) {
  const committed = await admin.fetchOffsets(groupId);
  const assigned = members.flatMap((member) => (member.assignment ?? []).map((one) => ({ ...one, member })));
  const all = [...committed.map((one) => ({ ...one, member: null })), ...assigned];
  const partitions = [...new Map(all.map((one) => [partitionName(one), one])).values()].sort(byPartition);
  const committedOffset = offsetLookup(committed);
  const available = await withLeader(admin, partitions);
  const startOffset = await listOffsets(admin, available, 'earliest');
  const endOffset = await listOffsets(admin, available, 'latest');
  return partitions.map(({ topic, partition, member }) => {
    const currentOffset = committedOffset({ topic, partition });
    const logEndOffset = endOffset({ topic, partition });
    // Records that retention has deleted are no lag.
    const next = Math.max(currentOffset ?? 0, startOffset({ topic, partition }) ?? 0);
    return {
      topic,
      partition,
      currentOffset,
      logEndOffset,
      lag: currentOffset === null || logEndOffset === null ? null : logEndOffset - next,
      consumerId: member?.memberId ?? null,
      host: member?.clientHost ?? null,
      clientId: member?.clientId ?? null,
    };
  });
}

/** Skips deleted and offline partitions, so that the lag of the others is available during an outage. */
async function withLeader(admin: Admin, partitions: readonly TopicPartition[]): Promise<TopicPartition[]> {
  const wanted = new Set(partitions.map(({ topic }) => topic));
  const existing = (await admin.listTopics()).map(({ name }) => name).filter((name) => wanted.has(name));
  return (await admin.describeTopics(existing)).flatMap(({ name, partitions }) =>
    partitions.filter(({ leader }) => leader !== null).map(({ partition }) => ({ topic: name, partition })),
  );
}

function lagTable(groupId: string, offsets: Awaited<ReturnType<typeof readLag>>): string[] {
  return table(
    {
      GROUP: 15,
      TOPIC: 15,
      PARTITION: 10,
      'CURRENT-OFFSET': 15,
      'LOG-END-OFFSET': 15,
      LAG: 15,
      'CONSUMER-ID': 15,
      HOST: 15,
      'CLIENT-ID': 0,
    },
    offsets.map((row) => [
      groupId,
      row.topic,
      row.partition,
      row.currentOffset,
      row.logEndOffset,
      row.lag,
      row.consumerId,
      row.host,
      row.clientId,
    ]),
  );
}

function memberTable({ groupId, members }: GroupDescription, verbose: boolean): string[] {
  return table(
    { GROUP: 15, 'CONSUMER-ID': 15, HOST: 15, 'CLIENT-ID': 15, '#PARTITIONS': 15, ...(verbose && { ASSIGNMENT: 0 }) },
    members.map(({ memberId, clientHost, clientId, assignment }) => [
      groupId,
      memberId,
      clientHost,
      clientId,
      assignment?.length ?? null,
      ...(verbose ? [assignment?.map(partitionName).join(',') || null] : []),
    ]),
  );
}

function stateTable({
  groupId,
  coordinator: { host, port, id },
  protocol,
  state,
  members,
}: GroupDescription): string[] {
  return table({ GROUP: 15, 'COORDINATOR (ID)': 25, 'ASSIGNMENT-STRATEGY': 20, STATE: 20, '#MEMBERS': 0 }, [
    [groupId, `${host}:${port}  (${id})`, protocol || null, state, members.length],
  ]);
}
