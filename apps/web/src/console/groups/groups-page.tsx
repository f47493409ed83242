import type { GroupView } from '@seatlog/view-contracts';
import { Figure, StaleNotice, usePause, Waiting } from '../cluster/live.tsx';
import { groupPath, topicPath } from '../cluster/paths.ts';
import { Table } from '../cluster/table.tsx';
import { Page } from '../page.tsx';
import { countOf } from '../../page/formats.ts';
import { useSubject } from '../../stream/use-subject.ts';

export default function GroupsPage() {
  const [{ value: groups, error }, pauseButton] = usePause(useSubject<readonly GroupView[]>('groups'));
  if (groups === null) return <Waiting error={error} />;
  return (
    <Page
      title="Consumer groups"
      actions={pauseButton}
      heading={findingOf(groups)}
      lead="Each group reads every record of its topics. Its members share the partitions, and commit how far they have read."
    >
      <Table
        label="Groups"
        columns={['group', 'protocol', 'state', 'coordinator', '#members', '#partitions', '#lag', 'topics']}
      >
        {groups.map(({ groupId, type, state, coordinator, members, partitions, lag }) => (
          <tr key={groupId}>
            <th scope="row">
              <a href={groupPath(groupId)}>
                <b>{groupId}</b>
              </a>
            </th>
            <td>{type}</td>
            <td>{state}</td>
            <td>broker {coordinator}</td>
            <td class="num">{members.length}</td>
            <td class="num">{partitions.length}</td>
            <td class="num">
              <Figure value={lag} />
            </td>
            <td>
              {[...new Set(partitions.map(({ topic }) => topic))].map((topic) => (
                <a key={topic} href={topicPath(topic)}>
                  <code>{topic}</code>
                </a>
              ))}
            </td>
          </tr>
        ))}
      </Table>
      <StaleNotice error={error} />
    </Page>
  );
}

function findingOf(groups: readonly GroupView[]): string {
  const [slowest] = groups.toSorted((a, b) => b.lag - a.lag);
  if (slowest === undefined) return 'There are no consumer groups';
  return slowest.lag === 0
    ? 'Every group has read all its records'
    : `${slowest.groupId} is furthest behind, by ${countOf(slowest.lag, 'offset')}`;
}
