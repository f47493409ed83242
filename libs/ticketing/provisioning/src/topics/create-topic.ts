/** Creates a topic on a cluster that may refuse some of its configs, as managed services do. */
import { type Admin, KafkaClientError, type NewTopic } from '@seatlog/kafka-client';
import { errorMessage } from '@seatlog/runtime';

const DEADLINE_MS = 30_000;
const REFUSAL_CODES = ['INVALID_CONFIG', 'POLICY_VIOLATION', 'INVALID_REQUEST'];
const MIN_ISR = 'min.insync.replicas';
/** The least important first. `cleanup.policy` is not among them, because retention would delete the state in a topic. */
const OPTIONAL_CONFIGS = ['segment.ms', 'max.compaction.lag.ms', 'retention.ms', MIN_ISR];

const OTHER_RETENTION =
  "It keeps records for the cluster's default time, which must be longer than any outage of the shop, and than the age of your backups.";

/**
 * Leaves out only the configs that the cluster refuses, and reports each to `warn`. Does not change an existing topic, but
 * reports if it has another replication factor.
 */
export async function createTopic(admin: Admin, topic: NewTopic, warn: (message: string) => void): Promise<void> {
  const wanted = topic.configs ?? {};
  let refusal: unknown;
  for (const omitted of subsetsOf(OPTIONAL_CONFIGS.filter((name) => name in wanted))) {
    const configs = Object.fromEntries(Object.entries(wanted).filter(([name]) => !omitted.includes(name)));
    try {
      const [result] = await admin.createTopics([{ ...topic, configs }], { ifNotExists: true, timeoutMs: DEADLINE_MS });
      for (const name of result?.created === true ? omitted : []) {
        const effect =
          name === MIN_ISR
            ? await describeDurability(admin, topic)
            : name === 'retention.ms'
              ? OTHER_RETENTION
              : 'It may keep old records for longer.';
        warn(
          `The topic ${topic.name} was created without ${name}=${wanted[name]}, which the cluster refuses. ${effect}`,
        );
      }
      if (result?.created === false) await compareReplicas(admin, topic, warn);
      return;
    } catch (error) {
      if (!(error instanceof KafkaClientError && REFUSAL_CODES.includes(error.code))) throw error;
      refusal = error;
    }
  }
  throw refusal;
}

async function compareReplicas(admin: Admin, topic: NewTopic, warn: (message: string) => void): Promise<void> {
  const { name, replicationFactor: wanted } = topic;
  if (wanted === undefined) return;
  // A user who may create topics need not be allowed to describe them.
  const [description] = await admin.describeTopics([name], { timeoutMs: DEADLINE_MS }).catch(() => []);
  const others = (description?.partitions ?? [])
    .map(({ replicas }) => replicas.length)
    .filter((count) => count !== wanted);
  if (others.length === 0) return;
  warn(
    `The topic ${name} already exists, and keeps its replication factor of ${Math.min(...others)} instead of ${wanted}. To change that, reassign its partitions with kafka-reassign-partitions.sh, and then adjust its ${MIN_ISR}.`,
  );
}

/** Begins with the empty set. An item appears only after all subsets of the items before it. */
function subsetsOf(items: readonly string[]): string[][] {
  return Array.from({ length: 2 ** items.length }, (_, bits) => items.filter((_item, index) => (bits >> index) & 1));
}

async function describeDurability(admin: Admin, { name, configs }: NewTopic): Promise<string> {
  const actual = await admin.describeConfigs([{ type: 'topic', name, names: [MIN_ISR] }]).then(
    ([description]) => description?.entries.find((entry) => entry.name === MIN_ISR)?.value ?? 'unknown',
    (error: unknown) => `unknown (${errorMessage(error)})`,
  );
  return Number(actual) >= Number(configs?.[MIN_ISR])
    ? `The cluster's own value is ${actual}, which is as safe.`
    : `The cluster's own value is ${actual}, so the failure of one broker may lose acknowledged records. Raise it in the cluster.`;
}
