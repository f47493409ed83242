/**
 * Registration, fencing, controlled shutdown and unregistration of brokers, and the resulting partition changes (R14,
 * R20).
 *
 * A new registration is fenced. Its epoch is the offset of its record, so epochs of successive incarnations increase.
 * If the previous incarnation did not shut down cleanly, the broker may have lost records, and its replicas leave the
 * ISR and the eligible leader replicas.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { BrokerRegistration, MetadataImage, PartitionImage } from '../image/metadata-image.ts';
import { isActive, NO_LEADER } from '../image/metadata-image.ts';
import type { Endpoint, FeatureRange, MetadataRecord } from '../records/metadata-record.ts';
import { brokerRegistrationChange } from '../records/metadata-record.ts';
import type { ConfigSchema } from './config-schema.ts';
import type { ControllerResult } from './controller-result.ts';
import { generateLeaderAndIsrUpdates } from './leadership-rules.ts';
import type { LeadershipTargets } from './partition-change-builder.ts';

export interface BrokerRegistrationRequest {
  readonly brokerId: number;
  readonly incarnationId: string;
  readonly endpoints: readonly Endpoint[];
  readonly features: readonly FeatureRange[];
  readonly rack: string | null;
  readonly logDirs: readonly string[];
  /** Broker epoch in the clean shutdown file; -1 if there is none. */
  readonly previousBrokerEpoch: number;
}

export interface RegistrationContext {
  readonly schema: ConfigSchema;
  /** Whether the registered broker still sends heartbeats. If so, another process with the same id is rejected. */
  readonly hasActiveSession: boolean;
}

export interface BrokerResponse {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  /** -1 on an error. */
  readonly brokerEpoch: number;
}

export function registerBroker(
  image: MetadataImage,
  request: BrokerRegistrationRequest,
  { schema, hasActiveSession }: RegistrationContext,
): ControllerResult<BrokerResponse> {
  const existing = image.brokers.get(request.brokerId);
  if (existing?.incarnationId === request.incarnationId) {
    return { records: [], response: successResponse(existing.epoch) };
  }
  if (existing !== undefined && hasActiveSession && !existing.inControlledShutdown) {
    const message = `Broker id ${request.brokerId} is used by another running process; configure a different node.id.`;
    return { records: [], response: errorResponse(ErrorCode.DUPLICATE_BROKER_REGISTRATION, message) };
  }
  const brokerEpoch = image.lastOffset + 1;
  const isCleanRestart = existing !== undefined && existing.epoch === request.previousBrokerEpoch;
  const formerDirs = existing?.logDirs ?? [];
  const hasNewDisk = !isCleanRestart && formerDirs.length > 0 && !formerDirs.some((id) => request.logDirs.includes(id));
  return {
    records: [
      {
        type: 'RegisterBrokerRecord',
        brokerId: request.brokerId,
        isMigratingZkBroker: false,
        incarnationId: request.incarnationId,
        brokerEpoch,
        endPoints: request.endpoints,
        features: request.features,
        rack: request.rack,
        fenced: true,
        inControlledShutdown: false,
        logDirs: request.logDirs,
      },
      ...(existing === undefined
        ? []
        : removeFromIsrAndLeadership(image, request.brokerId, schema, !isCleanRestart, hasNewDisk)),
    ],
    response: successResponse(brokerEpoch),
  };
}

export function unfenceBroker(
  image: MetadataImage,
  brokerId: number,
  brokerEpoch: number,
  schema: ConfigSchema,
): ControllerResult<BrokerResponse> {
  return withBroker(image, brokerId, brokerEpoch, (broker) => {
    if (!broker.fenced || broker.inControlledShutdown) return [];
    const isAcceptableLeader = (id: number): boolean => id === brokerId || isActive(image.brokers.get(id));
    const targetsOf = (partition: PartitionImage): LeadershipTargets | null =>
      partition.leader === NO_LEADER && partition.replicas.includes(brokerId) ? {} : null;
    return [
      brokerRegistrationChange(brokerId, brokerEpoch, { fenced: -1 }),
      ...generateLeaderAndIsrUpdates(image, schema, targetsOf, { isAcceptableLeader }),
    ];
  });
}

export function fenceBroker(
  image: MetadataImage,
  brokerId: number,
  brokerEpoch: number,
  schema: ConfigSchema,
): ControllerResult<BrokerResponse> {
  return withBroker(image, brokerId, brokerEpoch, (broker) =>
    broker.fenced ? [] : deactivateBroker(image, broker, { fenced: 1 }, schema),
  );
}

export function beginControlledShutdown(
  image: MetadataImage,
  brokerId: number,
  brokerEpoch: number,
  schema: ConfigSchema,
): ControllerResult<BrokerResponse> {
  return withBroker(image, brokerId, brokerEpoch, (broker) =>
    broker.inControlledShutdown ? [] : deactivateBroker(image, broker, { inControlledShutdown: 1 }, schema),
  );
}

/**
 * Removes a registration. The broker's replicas are no longer eligible leaders, because a later broker with the same
 * id may have an empty disk.
 */
export function unregisterBroker(
  image: MetadataImage,
  brokerId: number,
  schema: ConfigSchema,
): ControllerResult<BrokerResponse> {
  const brokerEpoch = image.brokers.get(brokerId)?.epoch ?? -1;
  return withBroker(image, brokerId, brokerEpoch, () => [
    ...removeFromIsrAndLeadership(image, brokerId, schema, true),
    { type: 'UnregisterBrokerRecord', brokerId, brokerEpoch },
  ]);
}

export function withBroker(
  image: MetadataImage,
  brokerId: number,
  brokerEpoch: number,
  decide: (broker: BrokerRegistration) => readonly MetadataRecord[],
): ControllerResult<BrokerResponse> {
  const broker = image.brokers.get(brokerId);
  if (broker === undefined) {
    return {
      records: [],
      response: errorResponse(ErrorCode.BROKER_ID_NOT_REGISTERED, `Broker ${brokerId} is not registered.`),
    };
  }
  if (broker.epoch !== brokerEpoch) {
    const message = `Broker ${brokerId} is registered with epoch ${broker.epoch}, but the request has epoch ${brokerEpoch}.`;
    return { records: [], response: errorResponse(ErrorCode.STALE_BROKER_EPOCH, message) };
  }
  return { records: decide(broker), response: successResponse(brokerEpoch) };
}

/**
 * Removes an active broker from all leaderships and ISRs. Its replicas stay eligible leaders because its log is
 * intact.
 */
function deactivateBroker(
  image: MetadataImage,
  { id, epoch }: BrokerRegistration,
  change: { readonly fenced: 1 } | { readonly inControlledShutdown: 1 },
  schema: ConfigSchema,
): readonly MetadataRecord[] {
  return [brokerRegistrationChange(id, epoch, change), ...removeFromIsrAndLeadership(image, id, schema, false)];
}

function removeFromIsrAndLeadership(
  image: MetadataImage,
  brokerId: number,
  schema: ConfigSchema,
  isUnclean: boolean,
  hasNewDisk = false,
): readonly MetadataRecord[] {
  const isAcceptableLeader = (id: number): boolean => id !== brokerId && isActive(image.brokers.get(id));
  const targetsOf = (partition: PartitionImage): LeadershipTargets | null => {
    const isInSyncOrLeader = partition.isr.includes(brokerId) || partition.leader === brokerId;
    if (!isInSyncOrLeader && !(isUnclean && partition.elr.includes(brokerId))) return null;
    return {
      isr: partition.isr.filter((id) => id !== brokerId),
      hasNewDisk,
      ...(isUnclean ? { uncleanShutdownReplicas: new Set([brokerId]) } : {}),
    };
  };
  return generateLeaderAndIsrUpdates(image, schema, targetsOf, { isAcceptableLeader });
}

function successResponse(brokerEpoch: number): BrokerResponse {
  return { errorCode: ErrorCode.NONE, errorMessage: null, brokerEpoch };
}

function errorResponse(errorCode: number, errorMessage: string): BrokerResponse {
  return { errorCode, errorMessage, brokerEpoch: -1 };
}
