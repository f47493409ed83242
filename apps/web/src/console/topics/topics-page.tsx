import { sizeText } from '../cluster/cluster-texts.ts';
import { Figure, StaleNotice, usePause, Waiting } from '../cluster/live.tsx';
import { groupPath, isInternal, topicPath } from '../cluster/paths.ts';
import { Table } from '../cluster/table.tsx';
import { offsetsIn, readersOf, sumOf, useCluster } from '../cluster/use-cluster.ts';
import { Page } from '../page.tsx';
import { countOf } from '../../page/formats.ts';

export default function TopicsPage() {
  const [{ cluster, groups, error, rateOf }, pauseButton] = usePause(useCluster());
  if (cluster === null) return <Waiting error={error} />;
  const topics = [...Map.groupBy(cluster.partitions, ({ topic }) => topic)].sort(
    ([a], [b]) => Number(isInternal(a)) - Number(isInternal(b)),
  );
  return (
    <Page
      title="Topics"
      actions={pauseButton}
      heading={`${countOf(topics.length, 'topic spans', 'topics span')} ${countOf(offsetsIn(cluster.partitions), 'offset')}`}
      lead="A topic is a set of logs, its partitions. Each record gets the next offset. A topic with compaction or transactions has fewer records than offsets."
    >
      <Table
        label="Topics"
        columns={['topic', '#partitions', '#replicas in sync', '#offsets', '#per second', '#size', 'read by']}
      >
        {topics.map(([topic, partitions]) => {
          const inSync = sumOf(partitions, ({ isr }) => isr.length);
          const replicas = sumOf(partitions, (one) => one.replicas.length);
          const hasSizes = partitions.every(({ sizeBytes }) => sizeBytes !== null);
          return (
            <tr key={topic}>
              <th scope="row">
                <a class="mono" href={topicPath(topic)}>
                  {topic}
                </a>
              </th>
              <td class="num">{partitions.length}</td>
              <td class={inSync < replicas ? 'num bad' : 'num'}>
                {inSync} of {replicas}
              </td>
              <td class="num">
                <Figure value={offsetsIn(partitions)} />
              </td>
              <td class="num">
                <Figure value={rateOf(partitions)} />
              </td>
              <td class="num">{sizeText(hasSizes ? sumOf(partitions, ({ sizeBytes }) => sizeBytes ?? 0) : null)}</td>
              <td>
                {readersOf(groups, topic).map(({ groupId }) => (
                  <a key={groupId} href={groupPath(groupId)}>
                    {groupId}
                  </a>
                ))}
              </td>
            </tr>
          );
        })}
      </Table>
      <StaleNotice error={error} />
    </Page>
  );
}
