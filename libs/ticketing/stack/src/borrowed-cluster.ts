/**
 * The guard of every temporary shop or service. The shell's variables may name the stores of a real shop. A test therefore
 * takes only the cluster of `BROKERS`, only if it can disturb nothing there, and deletes what it has created.
 */
import { shopServices } from '@seatlog/contracts';
import { type Admin, createClient, type KafkaClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { until } from '@seatlog/local-stack';
import { ticketingTopics } from '@seatlog/provisioning';
import { CommandError, errorMessage } from '@seatlog/runtime';
import { type ExternalServices, externalServices } from './external-services.ts';

/** Our shop has known topics and groups. A user's service may use any. */
export type Borrower = 'shop' | 'service';

interface Contents {
  readonly topics: readonly string[];
  readonly groups: readonly string[];
}

const SHOP: Contents = {
  topics: ticketingTopics(1).map(({ name }) => name),
  groups: shopServices.flatMap(({ reads = [] }) => reads.flatMap(({ group }) => group ?? [])),
};
/** A group cannot be deleted before its killed or static members have expired. Kafka's default session is 45 s. */
const CLEAN_UP = { timeoutMs: 60_000, intervalMs: 500 };
const MAX_NAMES = 5;

export class ClusterInUseError extends CommandError {}

/** Returns the servers that a test may take from the shell. It never takes `DATABASE_URL` or `REDIS_URL`. */
export function borrowedServices(environment: NodeJS.ProcessEnv = process.env): ExternalServices {
  const { brokers } = externalServices(environment);
  return brokers === undefined ? {} : { brokers, isBorrowed: true };
}

/** Throws if the cluster has a topic or a group that the borrower could use. */
export async function refuseClusterInUse(brokers: string, borrower: Borrower): Promise<void> {
  await using client = connectTo(brokers);
  const { topics, groups } = await readContents(client.admin(), borrower);
  if (topics.length + groups.length === 0) return;
  const found = topics.length > 0 ? `the topics ${listOf(topics)}` : `the consumer groups ${listOf(groups)}`;
  const reason =
    borrower === 'shop'
      ? 'They may belong to a real shop'
      : 'Your service may use any topic or group, so its study needs a cluster without them';
  throw new ClusterInUseError(
    `BROKERS names the cluster ${brokers}, which has ${found}. ${reason}. Unset BROKERS, or delete them if only a killed test has left them.`,
  );
}

/** Call it before anything starts, and dispose of the result after everything has stopped. */
export async function borrowCluster(
  brokers: string,
  borrower: Borrower,
  report: (message: string) => void,
): Promise<AsyncDisposable> {
  await refuseClusterInUse(brokers, borrower);
  const what = borrower === 'shop' ? "the shop's topics and consumer groups" : 'all its topics and consumer groups';
  report(`This test uses the cluster ${brokers}. At its end, it deletes ${what}.`);
  return {
    [Symbol.asyncDispose]: () =>
      cleanUp(brokers, borrower).catch((error: unknown) => report(`Cannot delete ${what}: ${errorMessage(error)}`)),
  };
}

async function cleanUp(brokers: string, borrower: Borrower): Promise<void> {
  await using client = connectTo(brokers);
  const admin = client.admin();
  // Only the first list counts, so that nothing is deleted that somebody creates while the members expire.
  const created = await readContents(admin, borrower);
  const deleteRest = async (): Promise<boolean> => {
    const { topics, groups } = common(await readContents(admin, borrower), created);
    if (topics.length > 0) await admin.deleteTopics(topics);
    if (groups.length > 0) await admin.deleteGroups(groups);
    return topics.length + groups.length === 0;
  };
  await until('they are deleted', deleteRest, CLEAN_UP);
}

async function readContents(admin: Admin, borrower: Borrower): Promise<Contents> {
  const [topics, groups] = await Promise.all([admin.listTopics(), admin.listGroups()]);
  const all = {
    topics: topics.flatMap(({ name, internal }) => (internal ? [] : name)),
    groups: groups.map(({ groupId }) => groupId),
  };
  return borrower === 'shop' ? common(all, SHOP) : all;
}

function common(one: Contents, other: Contents): Contents {
  return {
    topics: one.topics.filter((name) => other.topics.includes(name)),
    groups: one.groups.filter((id) => other.groups.includes(id)),
  };
}

function listOf(names: readonly string[]): string {
  const more = names.length - MAX_NAMES;
  return names.slice(0, MAX_NAMES).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

function connectTo(brokers: string): KafkaClient {
  return createClient({ brokers, clientId: 'seatlog-test', ...securityFromEnvironment() });
}
