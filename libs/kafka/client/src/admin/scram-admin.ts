import { apis, ErrorCode, MAX_SCRAM_ITERATIONS, MIN_SCRAM_ITERATIONS, ScramMechanism } from '@seatlog/kafka-protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { failure, retryEach, toOutcome } from '../cluster/item-retries.ts';
import { secureRandomText } from '../node-ports.ts';
import { invalidOption, rejectUnknownOptions, timeLimitOf } from '../options.ts';
import type { ScramMechanismName } from '../security/types.ts';
import type { ScramCredentialAlteration, UserScramCredentials } from './security-types.ts';
import type { RequestOptions } from './types.ts';

/** Sends one request per alteration, because brokers reject a request that names a user twice. */
export async function alterUserScramCredentials(
  cluster: Cluster,
  alterations: readonly ScramCredentialAlteration[],
  options: RequestOptions,
): Promise<void> {
  const limit = timeLimitOf(cluster.settings, options);
  const nameOf = ({ user }: ScramCredentialAlteration): string => user;
  await retryEach(cluster, alterations, limit, nameOf, async (alteration, timeoutMs) => {
    const body = await alterationRequest(alteration);
    const connection = await cluster.anyConnection();
    const [result] = (await connection.request(apis.alterUserScramCredentials, body, { timeoutMs })).results;
    return toOutcome(result, `the credential of ${alteration.user} was not altered`);
  });
}

export async function describeUserScramCredentials(
  cluster: Cluster,
  options: RequestOptions & { readonly users?: readonly string[] },
): Promise<UserScramCredentials[]> {
  const limit = timeLimitOf(cluster.settings, options, ['users']);
  const nameOf = (user: string | null): string => user ?? 'all users';
  const results = await retryEach(cluster, options.users ?? [null], limit, nameOf, async (name, timeoutMs) => {
    const connection = await cluster.anyConnection();
    const body = { users: name === null ? null : [{ name }] };
    const response = await connection.request(apis.describeUserScramCredentials, body, { timeoutMs });
    const failed = [response, ...response.results].find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    if (failed === undefined) return { result: response.results };
    return failure(failed.errorCode, `the credentials of ${nameOf(name)} cannot be described`, failed.errorMessage);
  });
  return results.flat().map(({ user, credentialInfos }) => ({
    user,
    credentials: credentialInfos.map(({ mechanism, iterations }) => ({
      mechanism: (ScramMechanism.forCode(mechanism)?.name.toLowerCase() ?? 'unknown') as ScramMechanismName,
      iterations,
    })),
  }));
}

async function alterationRequest(alteration: ScramCredentialAlteration) {
  const owner = 'alterUserScramCredentials';
  rejectUnknownOptions(owner, alteration, ['user', 'mechanism', 'password', 'iterations']);
  const { user: name, mechanism, password, iterations = MIN_SCRAM_ITERATIONS } = alteration;
  const scram = ScramMechanism.all.find((candidate) => candidate.name.toLowerCase() === mechanism);
  if (scram === undefined) throw invalidOption(owner, `mechanism is ${mechanism}`, 'use scram-sha-256, scram-sha-512');
  if (password === null) return { deletions: [{ name, mechanism: scram.code }], upsertions: [] };
  if (!password) throw invalidOption(owner, 'password is missing', 'pass a password, or null to delete the credential');
  if (!Number.isInteger(iterations) || iterations < MIN_SCRAM_ITERATIONS || iterations > MAX_SCRAM_ITERATIONS) {
    throw invalidOption(owner, `iterations is ${iterations}`, `use ${MIN_SCRAM_ITERATIONS} to ${MAX_SCRAM_ITERATIONS}`);
  }
  const salt = Buffer.from(secureRandomText());
  const saltedPassword = await scram.saltPassword(password, salt, iterations);
  return { deletions: [], upsertions: [{ name, mechanism: scram.code, iterations, salt, saltedPassword }] };
}
