import type { GroupRecords, GroupView } from '@seatlog/view-contracts';
import { useRoute } from 'preact-iso/router';
import { preciseTime } from '../cluster/cluster-texts.ts';
import { Figure, StaleNotice, usePause, Waiting } from '../cluster/live.tsx';
import { bytesPath, partitionPath } from '../cluster/paths.ts';
import { Section, Table } from '../cluster/table.tsx';
import styles from '../cluster/tables.module.css';
import { Page } from '../page.tsx';
import { countOf } from '../../page/formats.ts';
import { useSubject } from '../../stream/use-subject.ts';

const CELLS = 20;
const CELL_PIXELS = 10;

export default function GroupPage() {
  const { group: groupId = '' } = useRoute().params;
  const [{ groups, records }, pauseButton] = usePause({
    groups: useSubject<readonly GroupView[]>('groups'),
    records: useSubject<GroupRecords>(`group/${groupId}`),
  });
  const group = groups.value?.find((candidate) => candidate.groupId === groupId);
  if (group === undefined)
    return <Waiting error={groups.value === null ? groups.error : `The cluster has no group ${groupId}.`} />;
  const { type, state, coordinator, members, partitions, lag } = group;
  const idle = members.filter((name) => partitions.every(({ member }) => member !== name));
  const width = (offsets: number) => ({ width: `${Math.min(CELLS, offsets) * CELL_PIXELS}px` });
  return (
    <Page
      title={groupId}
      where={
        <>
          <a href="/groups">Groups</a>
          <span class="mono">{groupId}</span>
          <span>
            protocol <b>{type}</b>
          </span>
          <span>
            state <b>{state}</b>
          </span>
          <span>
            coordinator <b>broker {coordinator}</b>
          </span>
        </>
      }
      actions={pauseButton}
      heading={lag === 0 ? `${groupId} has read all its records` : `${groupId} is ${countOf(lag, 'offset')} behind`}
      lead="A committed offset is where the group will continue to read. The lag is its distance from the high watermark."
    >
      <Section title={`${countOf(members.length, 'member')}, ${countOf(partitions.length, 'partition')}`}>
        <Table
          label="Partitions"
          columns={[
            'partition',
            'member',
            '#committed',
            '#high watermark',
            '#lag',
            `last ${CELLS} offsets, hatched if unread`,
          ]}
        >
          {partitions.map((one) => (
            <tr key={partitionPath(one)}>
              <th scope="row">
                <a href={partitionPath(one)}>
                  <code>
                    {one.topic}-{one.partition}
                  </code>
                </a>
              </th>
              <td>{one.member ?? <span class="quiet">none</span>}</td>
              <td class="num">{one.committed ?? <span class="quiet">none</span>}</td>
              <td class="num">{one.highWatermark}</td>
              <td class="num">
                <Figure value={one.lag} />
              </td>
              <td>
                <span class={styles['progress']} style={width(one.highWatermark)}>
                  <i style={width(one.lag)} />
                </span>
              </td>
            </tr>
          ))}
        </Table>
        {idle.length > 0 && <p class="quiet">Members without a partition: {idle.join(', ')}</p>}
      </Section>
      {records.value !== null && <Records type={type} records={records.value} />}
      <StaleNotice error={groups.error ?? records.error} />
    </Page>
  );
}

function Records({
  records: { partition, commits, generations, epochs },
  type,
}: {
  readonly type: GroupView['type'];
  readonly records: GroupRecords;
}) {
  const name = { topic: '__consumer_offsets', partition };
  const place = (offset: number, at: number) => (
    <>
      <td class="quiet">
        <code>{preciseTime(at)}</code>
      </td>
      <td>
        <a href={bytesPath(name, offset)}>record {offset}</a>
      </td>
    </>
  );
  return (
    <div class={styles['columns']}>
      <Section title="Each commit is a record">
        <p class="quiet">
          The coordinator appends it to{' '}
          <a href={partitionPath(name)}>
            <code>
              {name.topic}-{partition}
            </code>
          </a>
          . Only the newest record of a key counts.
        </p>
        <Table label="Commits" columns={['time', 'bytes', 'key: this group and', '#value: offset', 'compaction']}>
          {commits.map(({ offset, at, key, committed }, index) => {
            const isNewest = commits.findIndex((other) => other.key === key) === index;
            return (
              <tr key={offset} class={isNewest ? '' : 'quiet'}>
                {place(offset, at)}
                <td>
                  <code>{key}</code>
                </td>
                <td class="num">{isNewest ? <b>{committed ?? 'deleted'}</b> : <s>{committed ?? 'deleted'}</s>}</td>
                <td>{isNewest ? 'keeps it' : 'will remove it'}</td>
              </tr>
            );
          })}
        </Table>
      </Section>
      {type === 'consumer' ? (
        <Section title="Group epochs">
          <p class="quiet">
            Each change of members or topics is a record in the same log. The coordinator then assigns the partitions.
            {epochs.length === 0 && ' There is no change among the latest records.'}
          </p>
          <Table label="Group epochs" columns={['time', 'bytes', '#epoch']}>
            {epochs.map(({ offset, at, epoch }) => (
              <tr key={offset}>
                {place(offset, at)}
                <td class="num">
                  <b>{epoch}</b>
                </td>
              </tr>
            ))}
          </Table>
        </Section>
      ) : (
        <Section title="Generations">
          <p class="quiet">
            Each rebalance ends with a record in the same log.
            {generations.length === 0 && ' There is none among the latest records.'}
          </p>
          <Table label="Generations" columns={['time', 'bytes', '#generation', 'assignor']}>
            {generations.map(({ offset, at, generation, protocol }) => (
              <tr key={offset}>
                {place(offset, at)}
                <td class="num">
                  <b>{generation}</b>
                </td>
                <td>{protocol ?? 'no members'}</td>
              </tr>
            ))}
          </Table>
        </Section>
      )}
    </div>
  );
}
