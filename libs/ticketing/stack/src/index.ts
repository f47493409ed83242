/** The local stack with the tables, topics and events of the ticket shop. */
export { checkApiCount } from './api-processes.ts';
export { borrowedServices, ClusterInUseError, refuseClusterInUse } from './borrowed-cluster.ts';
export { printProgress, startTicketing, type TicketingOptions } from './start-ticketing.ts';
export { type Servers, startServers } from './start-servers.ts';
export { upgradeOwnCluster } from './upgrade-cluster.ts';
export { parseReplicaDistance, parseWorkPerSeat, readSimulated, simulatedFile, writeSimulated } from './simulated.ts';
export { readRunningStack, type RunningStack } from './stack-file.ts';
export { checkExternalServices, type ExternalServices, externalServices } from './external-services.ts';
export type {
  ServiceEndpoints,
  Stack,
  StackEndpoints,
  StackOptions,
  StackPorts,
} from './stack-types.ts';
export { BROWSER_URL_VARIABLES, type BrowserUrls, readBrowserUrls } from './browser-urls.ts';
