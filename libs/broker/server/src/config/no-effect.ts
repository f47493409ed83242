/**
 * Kafka configs that are accepted without a warning and ignored, so that existing `server.properties` and compose
 * files work. This broker has no thread pools, ZooKeeper, JVM or tiered storage, and the runtime sizes the socket
 * buffers.
 */
const exact = new Set([
  'num.network.threads',
  'num.io.threads',
  'background.threads',
  'num.recovery.threads.per.data.dir',
  'num.replica.alter.log.dirs.threads',
  'socket.send.buffer.bytes',
  'socket.receive.buffer.bytes',
  'replica.socket.receive.buffer.bytes',
  'broker.id.generation.enable',
  'reserved.broker.max.id',
  'inter.broker.protocol.version',
  'log.message.format.version',
  'metric.reporters',
  'metrics.num.samples',
  'metrics.recording.level',
  'metrics.sample.window.ms',
  'confluent.support.metrics.enable',
  'initial.broker.registration.timeout.ms',
  'controlled.shutdown.max.retries',
  'controlled.shutdown.retry.backoff.ms',
  'log.message.downconversion.enable',
  'log.deletion.max.segments.per.run',
  'log.cleaner.threads',
  'log.cleaner.io.buffer.size',
  'group.coordinator.threads',
  'group.consumer.regex.refresh.interval.ms',
  'group.consumer.assignment.interval.ms',
  'group.consumer.min.assignment.interval.ms',
  'group.consumer.max.assignment.interval.ms',
  'group.consumer.assignor.offload.enable',
  'offsets.topic.min.isr',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms',
  'advertised.host.name',
  'queued.max.request.bytes',
  'log.initial.task.delay.ms',
  'log.dir.failure.timeout.ms',
  'metadata.log.dir',
  'metadata.log.segment.ms',
  'metadata.log.segment.min.bytes',
  'controller.quorum.append.linger.ms',
  'controller.quorum.retry.backoff.max.ms',
]);

/** These are read only to derive `node.id` and `controller.quorum.voters`. */
const alternatives = ['broker.id', 'controller.quorum.bootstrap.servers'];

const prefixes = [
  'zookeeper.',
  'remote.log.',
  'metadata.max.',
  'quota.',
  'delegation.token.',
  'password.encoder.',
  'confluent.',
  'group.share.',
  'group.streams.',
  'share.coordinator.',
  'telemetry.',
];

export function hasNoEffect(name: string): boolean {
  return exact.has(name) || alternatives.includes(name) || prefixes.some((prefix) => name.startsWith(prefix));
}
