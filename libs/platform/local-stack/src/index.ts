/**
 * Starts PostgreSQL, Redis, brokers and applications as child processes, for the demo, the tests and the
 * lab. Requires only Node and npm.
 *
 *     await using postgres = await startPostgres({ dataDirectory, durable: false });
 *     await using broker = await startBroker({ dataDirectory });
 *     await using cluster = await startCluster({ dataDirectory, nodes: combinedNodes(3), proxied: true });
 */
export { childEnvironment, postgresVariables, securityVariables } from './child-environment.ts';
export { print, printLog, runCommand } from './run-command.ts';
export { until } from './until.ts';
export { isCheckout, layoutDirectory, repositoryRoot } from './repository.ts';
export { programFile, PROGRAMS, unbundledFile } from './programs.ts';
export { issueCertificate } from './security/certificates.ts';
export { createClusterSecurity } from './security/cluster-security.ts';
export { type ManagedProcess, type ProcessExit, StackProcess } from './managed-process.ts';
export { CommandProcess } from './command-process.ts';
export { isLock, lockHolder, tryLock, type FolderLock } from './folder-lock.ts';
export { folderIdOf, isMarkedCopy, markFolder, refuseLinksOfCopy } from './folder-identity.ts';
export { secretFile, storedSecret } from './stored-secret.ts';
export { endOrphans, runningProcess } from './process-file.ts';
export { endProcess } from './end-process.ts';
export { announceRestart, overridesOf, type ProgramOverride, setOverrides } from './overrides.ts';
export { claimPort, freePort } from './free-port.ts';
export { query, startPostgres, type PostgresServer } from './postgres/start-postgres.ts';
export { wipeDataDirectory } from './wipe-data-directory.ts';
export { isDebianLike } from './redis/debian-redis.ts';
export { redisProgram } from './redis/redis-program.ts';
export { startRedis, type RedisServer, pingRedis } from './redis/start-redis.ts';
export { startRedisCluster } from './redis/start-redis-cluster.ts';
export { type Machine, MachineNetwork, onMachine } from './network/machines.ts';
export { brokerProperties } from './broker-properties.ts';
export { startBroker, type LocalBrokerPorts, type BrokerServer } from './start-broker.ts';
export { type LocalCluster, type ClusterNode, startCluster } from './cluster/start-cluster.ts';
export { combinedNodes, type NodePlan, separateNodes } from './cluster/node-plans.ts';
export {
  latestPartitions,
  readNodeState,
  type NodeStateResponse,
  type PartitionStateResponse,
} from './cluster/node-state.ts';
export { ANY_CLIENT, nodeEndpoint, NetworkFaults } from './network/network-faults.ts';
export { type RelayFault, SilentRelay } from './network/silent-relay.ts';
export { startApp, type AppServer, localUrl } from './start-app.ts';
export { buildApps } from './build-apps.ts';
export { LocalStackError, type LocalStackErrorCode } from './local-stack-error.ts';
export { processStartTime, identityOf, isAlive, type ProcessIdentity } from './process-identity.ts';
export { REDIS_IMAGE } from './redis/redis-container.ts';
export { supervise, type SupervisedProcess } from './supervise.ts';
export type { StagehandOrder, StagehandReport } from './stagehand/messages.ts';
export { adoptExternalCluster, findExternalCluster, forgetExternalCluster } from './postgres/external-clusters.ts';
export { clusterOf, endOrphanedServer, hasCluster, hasRunPostgres } from './postgres/postgres-cluster.ts';
export { returnToOwner } from './postgres/unprivileged-user.ts';
export { waitForAll } from './wait-for-all.ts';
