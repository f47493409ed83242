import { type Admin, type ClusterDescription, KafkaClientError, type NodeDescription } from '@seatlog/kafka-client';
import { partitionFilters, readTopicDetails } from '../admin/topic-health.ts';
import type { Context } from '../context.ts';
import { hasCode, OperationError } from '../failures.ts';
import { checkSpace } from './disk-space.ts';

export interface Finding {
  readonly status: 'ok' | 'warning' | 'failed';
  readonly message: string;
  readonly hint?: string;
}

const MAX_NAMED_PARTITIONS = 5;

export async function checkCluster(context: Context): Promise<Finding[]> {
  return check(async () => {
    await using client = await context.connect();
    const admin = client.admin();
    const cluster = await admin.describeCluster();
    const brokers = cluster.brokers.toSorted((a, b) => a.id - b.id);
    const findings: Finding[] = [
      { status: 'ok', message: `connected to cluster ${cluster.clusterId}` },
      ...(await Promise.all(brokers.map((broker) => checkListener(context, broker, cluster)))),
    ];
    // The remaining checks would only time out.
    if (findings.some(({ status }) => status === 'failed')) return findings;
    for (const run of [checkPartitions, checkGroups, checkDisks, checkZeroCopy])
      findings.push(...(await check(() => run(admin, cluster))));
    return findings;
  });
}

/** Turns an error of a check into its finding. */
async function check(run: () => Promise<Finding[]>): Promise<Finding[]> {
  try {
    return await run();
  } catch (error) {
    if (!isRequestFailure(error)) throw error;
    const isSkipped = hasCode(error, 'CLUSTER_AUTHORIZATION_FAILED', 'TOPIC_AUTHORIZATION_FAILED', 'API_NOT_SUPPORTED');
    return [{ status: isSkipped ? 'warning' : 'failed', message: error.message, hint: error.hint }];
  }
}

function isRequestFailure(error: unknown): error is KafkaClientError | OperationError {
  return error instanceof KafkaClientError || error instanceof OperationError;
}

async function checkListener(
  context: Context,
  { id, host, port }: NodeDescription,
  cluster: ClusterDescription,
): Promise<Finding> {
  const address = `${host.includes(':') ? `[${host}]` : host}:${port}`;
  const failed = (reason: string): Finding => ({
    status: 'failed',
    message: `broker ${id} advertises ${address}: ${reason}`,
    hint: `clients use this address after their first request; if broker ${id} is running, correct its advertised.listeners`,
  });
  const twin = cluster.brokers.find((other) => other.id !== id && other.host === host && other.port === port);
  if (twin !== undefined) return failed(`so does broker ${twin.id}`);
  try {
    await using client = await context.connect({ brokers: address });
    const { clusterId } = await client.admin().describeCluster();
    if (clusterId !== cluster.clusterId) return failed(`this address belongs to cluster ${clusterId}`);
    return { status: 'ok', message: `broker ${id} is reachable at ${address}` };
  } catch (error) {
    if (!isRequestFailure(error)) throw error;
    return failed(error.message);
  }
}

async function checkPartitions(admin: Admin): Promise<Finding[]> {
  const names = (await admin.listTopics()).map(({ name }) => name);
  const partitions = (await readTopicDetails(admin, names)).flatMap(({ name, minIsr, partitions }) =>
    // Kafka limits min.insync.replicas to the replication factor.
    partitions.map((one) => ({
      ...one,
      name: `${name}-${one.partition}`,
      minIsr: Math.min(minIsr, one.replicas.length),
    })),
  );
  const conditions = [
    [partitionFilters.unavailablePartitions, 'have no leader'],
    [partitionFilters.underMinIsrPartitions, 'reject writes with acks=all'],
    [partitionFilters.underReplicatedPartitions, 'are under-replicated'],
  ] as const;
  const findings = conditions.flatMap(([matches, condition]): Finding[] => {
    const affected = partitions.filter((partition) => matches(partition, partition.minIsr));
    if (affected.length === 0) return [];
    const examples = affected.slice(0, MAX_NAMED_PARTITIONS).map(({ name }) => name);
    const brokers = affected.flatMap(({ leader, replicas, isr }) =>
      replicas.filter((id) => leader === null || !isr.includes(id)),
    );
    return [
      {
        status: 'failed',
        message: `${affected.length} of ${partitions.length} partitions ${condition}, such as ${examples.join(', ')}`,
        hint: `start broker ${[...new Set(brokers)].join(', ')}, or wait until it has caught up`,
      },
    ];
  });
  return findings.length > 0
    ? findings
    : [{ status: 'ok', message: `all ${partitions.length} partitions are in sync` }];
}

/** With fewer brokers than replicas of the offsets topic, consumers wait for a coordinator without any error. */
async function checkGroups(admin: Admin, { brokers }: ClusterDescription): Promise<Finding[]> {
  if ((await admin.listTopics()).some(({ name }) => name === '__consumer_offsets')) return [];
  const config = 'offsets.topic.replication.factor';
  const [description] = await admin.describeConfigs([
    { type: 'broker', name: String(brokers[0]?.id), names: [config] },
  ]);
  const required = Number(description?.entries[0]?.value ?? 1);
  if (required <= brokers.length) return [];
  const message = `consumer groups need ${required} brokers, but the cluster has ${brokers.length}`;
  return [{ status: 'failed', message, hint: `start more brokers, or set ${config}=${brokers.length}` }];
}

async function checkDisks(admin: Admin, { brokers }: ClusterDescription): Promise<Finding[]> {
  const directories = await admin.describeLogDirs(brokers.map(({ id }) => id));
  const findings = directories.flatMap(({ brokerId, path, error, ...space }): Finding[] => {
    const subject = `${path} of broker ${brokerId}`;
    if (error !== null) return [{ status: 'failed', message: `${subject} is offline`, hint: "see the broker's log" }];
    const hint =
      'enlarge the disk, or find large topics with `seatlog log-dirs`; before you lower the retention of a shop, read docs/reference/losses.md#retention';
    return checkSpace(subject, space, hint);
  });
  return findings.length > 0 ? findings : [{ status: 'ok', message: 'all log directories are online' }];
}

/** Only Seatlog's brokers report this status. */
async function checkZeroCopy(admin: Admin, { brokers }: ClusterDescription): Promise<Finding[]> {
  const names = ['seatlog.fetch.zero.copy.status'];
  const descriptions = await admin.describeConfigs(
    brokers.map(({ id }) => ({ type: 'broker', name: String(id), names })),
  );
  return brokers.flatMap(({ id }, index): Finding[] => {
    const status = descriptions[index]?.entries.find(({ name }) => names.includes(name))?.value ?? 'on';
    if (status === 'on' || status === 'off') return [];
    const hint = 'large reads cost more CPU time; set seatlog.fetch.zero.copy=false to accept that';
    return [{ status: 'warning', message: `broker ${id} cannot use zero-copy, because ${status}`, hint }];
  });
}
