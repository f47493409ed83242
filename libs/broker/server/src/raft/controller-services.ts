/**
 * Dependencies of the handlers on the controller listener. Like `BrokerServices`, but for a node with the controller
 * role, which need not be a broker.
 */
import type { AnyApi } from '@seatlog/kafka-protocol';
import type { Clock, Timers } from '@seatlog/runtime';
import type { AdministrationServices } from '../controller/administration.ts';
import type { ActiveControllerService } from '../controller/active-controller-service.ts';
import type { Logger } from '../logger.ts';
import type { BrokerMetrics } from '../metrics.ts';
import type { MetadataQuorum } from './metadata-quorum.ts';
import type { QuorumRequests } from './quorum-driver.ts';

export interface ControllerServices extends AdministrationServices {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  readonly metrics: BrokerMetrics;
  /** Committed metadata, the quorum's leader, and changes while this node is the active controller. */
  readonly metadata: MetadataQuorum;
  /** Sessions of the brokers, while this node is the active controller. */
  readonly controller: ActiveControllerService;
  /** This node's quorum replica, which handles the requests of other nodes. */
  readonly quorum: QuorumRequests;
  /** The served APIs, for ApiVersions. */
  readonly handlers: readonly { readonly api: AnyApi }[];
}
