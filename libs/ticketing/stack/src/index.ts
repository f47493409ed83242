/** The local stack with the tables, topics and events of the ticket shop. */
export { printProgress, startTicketing, type TicketingOptions } from './start-ticketing.ts';
export { upgradeOwnCluster } from './upgrade-cluster.ts';
