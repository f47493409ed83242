import { NO_LEADER, preferredReplicaImbalanceCount } from '@seatlog/metadata-quorum';
import type { BrokerMetrics } from '../metrics.ts';
import type { DescribedQuorum } from '../raft/metadata-quorum.ts';
import type { ProcessMetrics } from './process-metrics.ts';
import { PrometheusText, type Sample } from './prometheus-text.ts';

export function controllerMetricsText(
  quorum: DescribedQuorum,
  metrics: BrokerMetrics,
  processMetrics: ProcessMetrics,
): string {
  const text = new PrometheusText();
  writeController(text, quorum, metrics);
  writeQuorum(text, quorum);
  text.counter(
    'kafka_network_requestmetrics_requests_total',
    'Requests by API key.',
    [...metrics.requestsByApi].map(([key, { count }]) => ({ labels: { api_key: key }, value: count })),
  );
  writeProcess(text, processMetrics);
  return text.toString();
}

export function writeController(text: PrometheusText, quorum: DescribedQuorum, metrics: BrokerMetrics): void {
  const { image } = quorum;
  const partitions = [...image.topics.values()].flatMap((topic) => topic.partitions);
  const brokers = [...image.brokers.values()];
  const controller = 'kafka_controller_kafkacontroller';
  text.gauge(
    `${controller}_activecontrollercount`,
    'Whether this node is the active controller.',
    Number(quorum.term !== null),
  );
  text.gauge(
    `${controller}_offlinepartitionscount`,
    'Partitions without a leader.',
    partitions.filter(({ leader }) => leader === NO_LEADER).length,
  );
  text.gauge(`${controller}_globaltopiccount`, 'Number of topics in the cluster.', image.topics.size);
  text.gauge(`${controller}_globalpartitioncount`, 'Number of partitions in the cluster.', partitions.length);
  text.gauge(
    `${controller}_activebrokercount`,
    'Registered brokers that are not fenced.',
    brokers.filter(({ fenced }) => !fenced).length,
  );
  text.gauge(
    `${controller}_fencedbrokercount`,
    'Registered brokers that are fenced.',
    brokers.filter(({ fenced }) => fenced).length,
  );
  text.gauge(
    `${controller}_preferredreplicaimbalancecount`,
    'Partitions whose leader is not their preferred replica.',
    preferredReplicaImbalanceCount(image),
  );
  text.counter(
    'kafka_controller_controllerstats_uncleanleaderelections_total',
    'Leaders elected from outside the ISR.',
    metrics.uncleanLeaderElections,
  );
}

export function writeQuorum(text: PrometheusText, quorum: DescribedQuorum): void {
  const { leader, votedId, highWatermark, logEndOffset, voters } = quorum.description;
  const gauge = (name: string, help: string, samples: readonly Sample[] | number): void => {
    text.gauge(`kafka_server_raft_metrics_${name}`, help, samples);
  };
  gauge('current_leader', 'Node id of the leader of the metadata quorum; -1 if unknown.', leader.leaderId);
  gauge('current_epoch', 'Current epoch of the metadata quorum.', leader.epoch);
  gauge('current_vote', 'Node id that this node voted for in the current epoch; -1 if none.', votedId);
  gauge('high_watermark', 'High watermark of the metadata log.', highWatermark);
  gauge('log_end_offset', 'Log end offset of the metadata log on this node.', logEndOffset);
  gauge(
    'voter_lag',
    'Records of the metadata log that a voter lacks, as seen by the leader.',
    voters.map((voter) => ({
      labels: { voter: voter.id },
      value: Math.max(0, logEndOffset - voter.logEndOffset),
    })),
  );
}

export function writeProcess(text: PrometheusText, processMetrics: ProcessMetrics): void {
  text.gauge(
    'kafka_server_socketserver_connections',
    'Open connections from clients and other nodes.',
    processMetrics.connections,
  );
  text.gauge('process_resident_memory_bytes', 'Resident memory in bytes.', processMetrics.residentBytes);
  text.gauge('nodejs_heap_size_used_bytes', 'Used heap in bytes.', processMetrics.heapUsedBytes);
  text.counter('process_cpu_seconds_total', 'CPU time of the process.', processMetrics.cpuSeconds);
  text.gauge('process_uptime_seconds', 'Seconds since the process started.', processMetrics.uptimeSeconds);
}
