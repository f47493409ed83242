import type { ReadablePartition } from '../replicas/readable-partition.ts';
import type { BrokerServices } from '../requests/services.ts';
import type { PrometheusText, Sample } from './prometheus-text.ts';

const MANAGER = 'kafka_server_replicamanager';
const FETCHERS = 'kafka_server_replicafetchermanager';
const SESSIONS = 'kafka_server_fetchsessioncache';

export function writeReplication(text: PrometheusText, { replicas, metrics, fetchSessions }: BrokerServices): void {
  const all = [...replicas.partitions()];
  const ledPartitions = all.filter((partition) => partition.isLeader);
  text.gauge(`${MANAGER}_partitioncount`, 'Number of replicas on this broker.', all.length);
  text.gauge(`${MANAGER}_leadercount`, 'Number of partitions that this broker leads.', ledPartitions.length);
  text.gauge(
    `${MANAGER}_underreplicatedpartitions`,
    'Led partitions with a replica outside the ISR.',
    ledPartitions.filter(isUnderReplicated).length,
  );
  text.gauge(
    `${MANAGER}_underminisrpartitioncount`,
    'Led partitions whose ISR is smaller than min.insync.replicas.',
    ledPartitions.filter((partition) => partition.isUnderMinIsr).length,
  );
  text.gauge(
    `${MANAGER}_atminisrpartitioncount`,
    'Led partitions whose ISR size equals min.insync.replicas.',
    ledPartitions.filter(isAtMinIsr).length,
  );
  text.gauge(
    `${MANAGER}_offlinereplicacount`,
    'Replicas whose log is offline.',
    all.filter(({ log }) => log.failure !== null).length,
  );
  text.gauge('seatlog_broker_disk_full', '1 while appends fail for lack of space.', Number(replicas.isDiskFull));
  text.counter(`${MANAGER}_isrshrinks_total`, 'Number of ISR shrinks.', metrics.isrShrinks);
  text.counter(`${MANAGER}_isrexpands_total`, 'Number of ISR expansions.', metrics.isrExpands);
  text.counter(
    `${MANAGER}_failedisrupdates_total`,
    'Number of ISR changes that the controller rejected.',
    metrics.failedIsrUpdates,
  );
  text.gauge(
    'kafka_cluster_partition_underminisr',
    'Whether the ISR is smaller than min.insync.replicas.',
    partitionSamples(ledPartitions, (partition) => partition.isUnderMinIsr),
  );
  text.gauge(
    'kafka_cluster_partition_atminisr',
    'Whether the ISR size equals min.insync.replicas.',
    partitionSamples(ledPartitions, isAtMinIsr),
  );
  writeFetchers(text, replicas);
  writeFetchSessions(text, fetchSessions);
}

function writeFetchSessions(text: PrometheusText, cache: BrokerServices['fetchSessions']): void {
  text.gauge(`${SESSIONS}_numincrementalfetchsessions`, 'Number of fetch sessions.', cache.sessions.size);
  text.gauge(
    `${SESSIONS}_numincrementalfetchpartitionscached`,
    'Number of partitions in all fetch sessions.',
    cache.partitionCount,
  );
  text.counter(
    `${SESSIONS}_incrementalfetchsessionevictions_total`,
    'Number of fetch sessions that were evicted from the full cache.',
    cache.evictionCount,
  );
}

function writeFetchers(text: PrometheusText, { fetchers, maxLag }: BrokerServices['replicas']): void {
  text.gauge(`${FETCHERS}_maxlag`, 'Maximum lag of the followed partitions in committed records.', maxLag);
  text.gauge(
    `${FETCHERS}_failedpartitionscount`,
    'Followed partitions whose log is offline.',
    fetchers.flatMap(({ partitions }) => partitions).filter(({ state }) => state === 'failed').length,
  );
  text.gauge(
    'kafka_server_fetcherlagmetrics_consumerlag',
    'Lag of a followed partition in committed records.',
    fetchers.flatMap(({ name, partitions }) =>
      partitions.map(({ topic, partition, lag }) => ({
        labels: { clientId: name, topic, partition },
        value: lag,
      })),
    ),
  );
}

export function isUnderReplicated(partition: ReadablePartition): boolean {
  return partition.isr.length < partition.replicas.length;
}

function isAtMinIsr(partition: ReadablePartition): boolean {
  const minimum = Math.min(partition.config['min.insync.replicas'], partition.replicas.length);
  return partition.isr.length === minimum;
}

export function partitionSamples(
  partitions: readonly ReadablePartition[],
  value: (partition: ReadablePartition) => number | boolean,
): readonly Sample[] {
  return partitions.map((partition) => ({
    labels: { topic: partition.topic, partition: partition.index },
    value: Number(value(partition)),
  }));
}
