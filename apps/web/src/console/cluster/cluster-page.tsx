import type { BrokerView, ClusterView, PartitionSummary } from '@seatlog/view-contracts';
import { useLocation } from 'preact-iso/router';
import { capabilities } from '../capabilities.ts';
import { FailureMessage, Page, Scrolls } from '../page.tsx';
import { countOf, formatTime } from '../../page/formats.ts';
import { BrokerButtons } from './broker-buttons.tsx';
import styles from './cluster-page.module.css';
import { epochColour, findingOf, isServing, statusTexts } from './cluster-texts.ts';
import { ControllerNotice, Figure, StaleNotice, usePause, Waiting } from './live.tsx';
import { groupPath, isForExperiments, isInternal, ORDERS, partitionPath, PLAYGROUND, topicPath } from './paths.ts';
import { useActions } from './use-actions.ts';
import { type LiveCluster, readersOf, useCluster } from './use-cluster.ts';

export default function ClusterPage() {
  const [live, pauseButton] = usePause(useCluster());
  const actions = useActions();
  const showsAll = 'all' in useLocation().query;
  const { cluster, error } = live;
  if (cluster === null) return <Waiting error={error} />;
  const { brokers, controller, partitions } = cluster;
  const shown = partitions.filter(({ topic }) => showsAll || !isInternal(topic));
  const topics = [...Map.groupBy(shown, ({ topic }) => topic)].sort(([a], [b]) => rankOf(a) - rankOf(b));
  return (
    <Page
      title="Cluster"
      actions={
        <>
          {pauseButton}
          {actions.hasStage && (
            <a class="button main small" href={partitionPath(PLAYGROUND)}>
              Try a failover
            </a>
          )}
        </>
      }
      heading={findingOf(cluster)}
      lead="Producers write to the leader of a partition, followers copy its log, and each consumer group reads it at its own pace."
    >
      <FailureMessage failure={actions.failure} />
      <ControllerNotice controller={controller} />
      <Scrolls label="Partitions by broker">
        <table class={styles['map']}>
          <thead>
            <tr>
              <th scope="col" colSpan={2}>
                <b>Topics</b>
                <small>and their partitions</small>
              </th>
              <th scope="col">
                <b>Producers</b>
                <small>offsets a second</small>
              </th>
              {brokers.map((broker) => (
                <th key={broker.brokerId} scope="col" class={styles['broker']} data-stopped={!isServing(broker)}>
                  <b>Broker {broker.brokerId}</b>
                  <BrokerState broker={broker} cluster={cluster} />
                  <BrokerButtons broker={broker} actions={actions} />
                </th>
              ))}
              <th scope="col" class="num">
                <b>Log</b>
                <small>high watermark</small>
              </th>
              <th scope="col" class={styles['groups']}>
                <b>Consumer groups</b>
                <small>and the offsets that they lag behind</small>
              </th>
            </tr>
          </thead>
          {topics.map(([topic, ofTopic]) => (
            <TopicRows key={topic} topic={topic} partitions={ofTopic} brokers={brokers} live={live} />
          ))}
        </table>
      </Scrolls>
      <p class="quiet">
        <a href={showsAll ? '/cluster' : '/cluster?all'}>
          {showsAll
            ? 'Hide internal topics'
            : `Show ${countOf(partitions.length - shown.length, 'partition')} of internal topics`}
        </a>
      </p>
      <StaleNotice error={error} />
      {capabilities.value?.brokerHttp === false && <p class="message">{capabilities.value.reasons.brokerHttp}</p>}
    </Page>
  );
}

/** The orders come first, and topics that the sale does not use last. */
function rankOf(topic: string): number {
  if (isInternal(topic)) return 3;
  return isForExperiments(topic) ? 2 : Number(topic !== ORDERS);
}

function BrokerState({ broker, cluster }: { readonly broker: BrokerView; readonly cluster: ClusterView }) {
  const { brokerId, status, lastSeenAt } = broker;
  if (!isServing(broker)) {
    return (
      <small class="bad">
        {statusTexts[status]}
        {lastSeenAt !== null && `, last seen ${formatTime(lastSeenAt)}`}
      </small>
    );
  }
  const led = cluster.partitions.filter(({ leader }) => leader === brokerId).length;
  return (
    <small>
      leader of {led}
      {cluster.controller === brokerId && ', active controller'}
    </small>
  );
}

interface TopicRowsProps {
  readonly topic: string;
  readonly partitions: readonly PartitionSummary[];
  readonly brokers: readonly BrokerView[];
  readonly live: LiveCluster;
}

function TopicRows({ topic, partitions, brokers, live }: TopicRowsProps) {
  const readers = readersOf(live.groups, topic);
  return (
    <tbody>
      {partitions.map((summary, index) => {
        const rate = live.rateOf([summary]);
        return (
          <tr key={summary.partition}>
            {index === 0 && (
              <th scope="rowgroup" rowSpan={partitions.length}>
                <a class="mono" href={topicPath(topic)}>
                  {topic}
                </a>
              </th>
            )}
            <th scope="row">
              <a href={partitionPath(summary)}>partition {summary.partition}</a>
            </th>
            <td>
              <span class={styles['flow']}>
                <Figure value={rate} />
                {/* A new element restarts the animation. */}
                <span>{rate > 0 && <i key={summary.highWatermark} />}</span>
              </span>
            </td>
            {brokers.map((broker) => (
              <td key={broker.brokerId} class={styles['broker']} data-stopped={!isServing(broker)}>
                <Replica brokerId={broker.brokerId} summary={summary} />
              </td>
            ))}
            <td class="num mono">{summary.leader === null ? <b class="bad">no leader</b> : summary.highWatermark}</td>
            {index === 0 && (
              <td rowSpan={partitions.length} class={styles['groups']}>
                {readers.map(({ groupId, lag }) => (
                  <p key={groupId}>
                    <a href={groupPath(groupId)}>{groupId}</a> <Figure value={lag} />
                  </p>
                ))}
              </td>
            )}
          </tr>
        );
      })}
    </tbody>
  );
}

function Replica({ brokerId, summary }: { readonly brokerId: number; readonly summary: PartitionSummary }) {
  if (!summary.replicas.includes(brokerId)) return null;
  const asFollower = summary.isr.includes(brokerId) ? 'follower' : 'lagging';
  const role = summary.leader === brokerId ? 'leader' : asFollower;
  return (
    <i class={styles['mark']} data-role={role} data-price={epochColour(summary.leaderEpoch)}>
      {{ leader: `leader, epoch ${summary.leaderEpoch}`, follower: 'in sync', lagging: 'not in sync' }[role]}
    </i>
  );
}
