/**
 * The init container of the pod `provision` on Kubernetes. It does what a manifest cannot say. The arguments name its
 * steps, all of which are idempotent.
 */
import { readFileSync } from 'node:fs';
import { createLogger } from '@seatlog/service';
import { setFirstReplicas } from './first-replicas.ts';
import { apiOfPod } from './kubernetes-api.ts';
import { ensureLogin, ensureTrialSecret } from './secrets.ts';

const USERS_FILE = 'infra/kafka/strimzi/users.yaml';
const RETRY_FOR_MS = 600_000;

const logger = createLogger({ service: 'provision', level: 'info' });
const api = apiOfPod();
const steps = process.argv.slice(2);

async function createUsers(): Promise<void> {
  // Loaded only for this step, because an upgrade waits for this container, which has the smallest share of a busy node.
  const { createClient, securityFromEnvironment } = await import('@seatlog/kafka-client');
  const { retryWhileUnavailable } = await import('../unavailable.ts');
  const { createKafkaUsers, parseKafkaUsers } = await import('./kafka-users.ts');
  await using client = createClient({ brokers: process.env['BROKERS'] ?? '', ...securityFromEnvironment(process.env) });
  // The brokers allow `admin` everything.
  const users = [...parseKafkaUsers(readFileSync(USERS_FILE, 'utf8')), { name: 'admin', acls: [] }];
  const create = (): Promise<void> => createKafkaUsers(client.admin(), users, (name) => ensureLogin(api, name));
  await retryWhileUnavailable(create, () => performance.now() < RETRY_FOR_MS, logger);
}

try {
  if (steps.includes('secret')) await ensureTrialSecret(api);
  // One pod of each service can sell too, so a failure must not hold up the migration.
  if (steps.includes('replicas')) {
    await setFirstReplicas(api).catch((error: unknown) => logger.warn({ error }, 'some services have only one pod'));
  }
  if (steps.includes('users')) await createUsers();
  logger.info({ steps }, 'the cluster is prepared');
} catch (error) {
  logger.fatal({ error }, 'failed to prepare the cluster');
  process.exitCode = 1;
}
