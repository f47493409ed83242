/**
 * Admin APIs: only the active controller can execute their requests. The handlers run on the controller, and brokers
 * forward the requests with `forwarded`.
 */
import type { AnyApi, RequestOf, ResponseInput } from '@seatlog/kafka-protocol';
import type { BrokerCapacities, ControllerFeatures, CreateTopicsContext } from '@seatlog/metadata-quorum';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { Logger } from '../logger.ts';
import type { Handler, HandlerDefinition } from '../requests/handler.ts';
import type { MetadataService } from '../metadata/metadata-service.ts';
import type { MetadataQuorum } from '../raft/metadata-quorum.ts';

export interface AdministrationServices {
  readonly config: BrokerConfig;
  readonly log: Logger;
  readonly metadata: MetadataService & Partial<Pick<MetadataQuorum, 'term'>>;
  readonly topicCreation: CreateTopicsContext;
  /** Only controllers have it. */
  readonly controller?: { readonly capacities: BrokerCapacities };
  /** Only controllers have it. */
  readonly readControllerFeatures?: (done: (features: ControllerFeatures) => void) => void;
}

export type AdministrationDefinition = HandlerDefinition<AdministrationServices>;

export function defineAdministration<A extends AnyApi>(
  api: A,
  create: (services: AdministrationServices) => Handler<RequestOf<A>, ResponseInput<A>>,
): AdministrationDefinition {
  // The cast is safe, as in `defineHandler`: the router decodes requests with `api` itself.
  return { api, pipelined: false, create: create as AdministrationDefinition['create'] };
}
