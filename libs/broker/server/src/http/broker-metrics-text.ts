/**
 * `/metrics` of a broker. The names match common Kafka dashboards (Strimzi for the broker, kafka_exporter for topics
 * and groups).
 */
import type { CleanerStats, LogDirectory, ScrubberStats } from '@seatlog/commit-log';
import type { DescribedQuorum } from '../raft/metadata-quorum.ts';
import type { ReadablePartition } from '../replicas/readable-partition.ts';
import type { BrokerServices } from '../requests/services.ts';
import { writeController, writeProcess, writeQuorum } from './controller-metrics-text.ts';
import type { ProcessMetrics } from './process-metrics.ts';
import { PrometheusText, type Sample } from './prometheus-text.ts';
import { isUnderReplicated, partitionSamples, writeReplication } from './replication-metrics-text.ts';

const LATE_TRANSACTION_BUFFER_MS = 300_000;

export function brokerMetricsText(
  services: BrokerServices,
  quorum: DescribedQuorum,
  processMetrics: ProcessMetrics,
  { cleanerStats, scrubberStats }: Pick<LogDirectory, 'cleanerStats' | 'scrubberStats'>,
): string {
  const text = new PrometheusText();
  writeReplication(text, services);
  writeLogs(text, services);
  writeCleaner(text, cleanerStats);
  writeScrubber(text, scrubberStats);
  writeController(text, quorum, services.metrics);
  writeQuorum(text, quorum);
  writeTraffic(text, services);
  writeTopics(text, services);
  writeGroups(text, services);
  text.gauge(
    'kafka_server_replicamanager_partitionswithlatetransactionscount',
    'Partitions with a transaction that has been open for longer than any timeout.',
    countLateTransactions(services),
  );
  writeProcess(text, processMetrics);
  return text.toString();
}

function writeLogs(text: PrometheusText, { replicas }: BrokerServices): void {
  text.gauge(
    'kafka_log_log_size',
    'Size of the log on disk in bytes.',
    partitionSamples([...replicas.partitions()], (partition) => partition.log.sizeBytes),
  );
}

function writeCleaner(text: PrometheusText, cleaner: CleanerStats): void {
  text.counter('seatlog_log_cleaner_passes_total', 'Completed compactions.', cleaner.passes);
  text.counter('seatlog_log_cleaner_removed_bytes_total', 'Bytes removed by compaction.', cleaner.removedBytes);
  text.gauge(
    'kafka_log_logcleanermanager_uncleanable_partitions_count',
    'Partitions that are no longer compacted because of an error.',
    cleaner.uncleanablePartitions,
  );
}

function writeScrubber(text: PrometheusText, { verifiedBytes, corruptions }: ScrubberStats): void {
  text.counter('seatlog_log_scrub_bytes_total', 'Bytes that the background check has read.', verifiedBytes);
  text.counter(
    'seatlog_log_scrub_corruptions_total',
    'Corrupt segments that the background check has found.',
    corruptions,
  );
}

function writeTraffic(text: PrometheusText, { metrics }: BrokerServices): void {
  const topic = 'kafka_server_brokertopicmetrics';
  text.counter(`${topic}_messagesin_total`, 'Records appended.', metrics.messagesIn);
  text.counter(`${topic}_bytesin_total`, 'Bytes of record batches appended.', metrics.bytesIn);
  text.counter(`${topic}_bytesout_total`, 'Bytes of record batches fetched.', metrics.bytesOut);
  text.counter(
    'seatlog_zero_copy_bytes_total',
    'Bytes of record batches fetched as file regions.',
    metrics.zeroCopyBytesOut,
  );
  text.counter(`${topic}_totalproducerequests_total`, 'Produce requests.', metrics.produceRequests);
  text.counter(
    `${topic}_failedproducerequests_total`,
    'Failed partitions of produce requests.',
    metrics.failedProduceRequests,
  );
  text.counter(`${topic}_totalfetchrequests_total`, 'Fetch requests.', metrics.fetchRequests);
  text.counter(
    `${topic}_failedfetchrequests_total`,
    'Failed partitions of fetch requests.',
    metrics.failedFetchRequests,
  );
  text.counter(
    'kafka_server_socket_server_metrics_failed_authentication_total',
    'Failed SASL authentications.',
    metrics.failedAuthentications,
  );
  text.counter(
    'kafka_server_authorizer_metrics_authorization_denied_total',
    'Operations that ACLs have denied.',
    metrics.deniedOperations,
  );
  text.counter(
    'kafka_network_requestmetrics_requests_total',
    'Requests by API key.',
    [...metrics.requestsByApi].map(([key, { count }]) => ({ labels: { api_key: key }, value: count })),
  );
}

function writeTopics(text: PrometheusText, { replicas }: BrokerServices): void {
  const ledPartitions = [...replicas.partitions()].filter((partition) => partition.isLeader);
  const topic = 'kafka_topic_partition';
  const samples = (value: (partition: ReadablePartition) => number | boolean) => partitionSamples(ledPartitions, value);
  text.gauge(
    `${topic}_current_offset`,
    'High watermark.',
    samples((partition) => partition.highWatermark),
  );
  text.gauge(
    `${topic}_oldest_offset`,
    'Log start offset.',
    samples((partition) => partition.logStartOffset),
  );
  text.gauge(
    `${topic}_in_sync_replica`,
    'Number of in-sync replicas.',
    samples((partition) => partition.isr.length),
  );
  text.gauge(
    `${topic}_leader`,
    'Node id of the leader.',
    samples((partition) => partition.leaderId),
  );
  text.gauge(`${topic}_under_replicated_partition`, 'Whether the ISR lacks a replica.', samples(isUnderReplicated));
}

/** Coordinators abort transactions after their timeout, so one that is much older hangs (X10). */
export function countLateTransactions({ replicas, config, clock }: BrokerServices): number {
  const lateBefore = clock.now() - config.values['transaction.max.timeout.ms'] - LATE_TRANSACTION_BUFFER_MS;
  const blocked = [...replicas.partitions()].filter(
    (each) => each.isLeader && each.lastStableOffset < each.highWatermark,
  );
  const late = blocked.filter(({ log }) =>
    log.producers.some((each) => each.currentTransactionFirstOffset >= 0 && each.lastTimestamp < lateBefore),
  );
  return late.length;
}

function writeGroups(text: PrometheusText, { groups, replicas }: BrokerServices): void {
  const members: Sample[] = [];
  const offsets: Sample[] = [];
  const lags: Sample[] = [];
  for (const group of groups.summaries()) {
    members.push({ labels: { consumergroup: group.groupId }, value: group.members });
    for (const { topic, partition, offset } of group.committed) {
      const labels = { consumergroup: group.groupId, topic, partition };
      offsets.push({ labels, value: offset });
      const replica = replicas.partition(topic, partition);
      if (replica === undefined) continue;
      // Records that retention has deleted are no lag.
      lags.push({ labels, value: Math.max(0, replica.highWatermark - Math.max(offset, replica.logStartOffset)) });
    }
  }
  text.gauge('kafka_consumergroup_members', 'Number of members in the group.', members);
  text.gauge('kafka_consumergroup_current_offset', 'Committed offset.', offsets);
  text.gauge(
    'kafka_consumergroup_lag',
    'Number of stored records between the committed offset and the high watermark.',
    lags,
  );
}
