/**
 * BrokerRegistration 0-4: assigns the broker epoch that all later requests of this process carry. A repeated request
 * of the same incarnation gets the same epoch (F23). A broker of another cluster gets INCONSISTENT_CLUSTER_ID, and one
 * that does not support the level of a feature gets UNSUPPORTED_VERSION.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { type BrokerRegistrationRequest, type MetadataImage, supportedFeatures } from '@seatlog/metadata-quorum';
import { defineControllerHandler } from '../../requests/handler.ts';

const NO_BROKER_EPOCH = -1;

export const brokerRegistration = defineControllerHandler(
  apis.brokerRegistration,
  ({ metadata, controller }) =>
    (request, _context, respond) => {
      const reject = (errorCode: number) => respond({ throttleTimeMs: 0, errorCode, brokerEpoch: NO_BROKER_EPOCH });
      if (request.clusterId !== metadata.clusterId) return reject(ErrorCode.INCONSISTENT_CLUSTER_ID);
      if (!supportsLevels(request.features, metadata.image)) return reject(ErrorCode.UNSUPPORTED_VERSION);
      const { brokerId, incarnationId, listeners, features, rack, logDirs, previousBrokerEpoch } = request;
      controller.register(
        { brokerId, incarnationId, endpoints: listeners, features, rack, logDirs, previousBrokerEpoch },
        (outcome) => {
          const { errorCode, brokerEpoch } =
            outcome.type === 'committed' ? outcome.response : { ...outcome, brokerEpoch: NO_BROKER_EPOCH };
          respond({ throttleTimeMs: 0, errorCode, brokerEpoch });
        },
      );
    },
);

/** Clients assume that all brokers support these levels. A broker that does not know a feature supports only level 0. */
function supportsLevels(ranges: BrokerRegistrationRequest['features'], { features }: MetadataImage): boolean {
  return supportedFeatures.every(
    ({ name }) => (features.get(name) ?? 0) <= (ranges.find((range) => range.name === name)?.maxSupportedVersion ?? 0),
  );
}
