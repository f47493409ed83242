/**
 * Dependencies of the handlers on the controller listener. Like `BrokerServices`, but for a node with the controller
 * role, which need not be a broker.
 */
import type { AnyApi } from '@seatlog/kafka-protocol';
import type { CreateTopicsContext } from '@seatlog/metadata-quorum';
import type { Clock, Random, Timers, Turns } from '@seatlog/runtime';
import type { AdministrationServices } from '../controller/administration.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { ActiveControllerService } from '../controller/active-controller-service.ts';
import type { Logger } from '../logger.ts';
import type { BrokerMetrics } from '../metrics.ts';
import type { MetadataQuorum } from './metadata-quorum.ts';
import type { QuorumRequests } from './quorum-driver.ts';

export interface ControllerServices extends AdministrationServices {
  readonly config: BrokerConfig;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly turns: Turns;
  readonly random: Random;
  readonly log: Logger;
  readonly metrics: BrokerMetrics;
  /** Committed metadata, the quorum's leader, and changes while this node is the active controller. */
  readonly metadata: MetadataQuorum;
  /** Sessions of the brokers, while this node is the active controller. */
  readonly controller: ActiveControllerService;
  /** This node's quorum replica, which handles the requests of other nodes. */
  readonly quorum: QuorumRequests;
  /** What the controller needs to create topics: defaults, the config schema, and a source of randomness. */
  readonly topicCreation: CreateTopicsContext;
  /** The served APIs, for ApiVersions. */
  readonly handlers: readonly { readonly api: AnyApi }[];
}
