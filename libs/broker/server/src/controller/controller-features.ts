/**
 * Asks each voter for the features that it supports. Controllers do not register, so the metadata does not have them.
 * Updates of features are rare, so the connections are opened for one request.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { type ControllerFeatures, type FeatureRange, supportedFeatures } from '@seatlog/metadata-quorum';
import type { PeerChannelOptions } from '../network/peer-channel.ts';
import { peerChannel } from '../network/peer-connections.ts';
import type { MetadataQuorum } from '../raft/metadata-quorum.ts';

const TIMEOUT_MS = 2000;
/** The first version that lists features with minimum level 0. */
const VERSION = 4;
const REQUEST = { clientSoftwareName: 'seatlog-controller', clientSoftwareVersion: '1' };

export function readControllerFeatures(
  { nodeId, voters }: Pick<MetadataQuorum, 'nodeId' | 'voters'>,
  options: Pick<PeerChannelOptions, 'network' | 'clock' | 'timers' | 'log'>,
  done: (features: ControllerFeatures) => void,
): void {
  const features = new Map<number, readonly FeatureRange[] | null>([[nodeId, supportedFeatures]]);
  const others = voters.filter(({ id }) => id !== nodeId);
  if (others.length === 0) return done(features);
  const channel = peerChannel({ ...options, name: 'features of controllers', clientId: `controller-${nodeId}` });
  for (const voter of others) {
    channel.send(voter, apis.apiVersions, VERSION, REQUEST, { timeoutMs: TIMEOUT_MS }, (outcome) => {
      const isValid = outcome.type === 'response' && outcome.response.errorCode === ErrorCode.NONE;
      features.set(voter.id, isValid ? outcome.response.supportedFeatures.map(rangeOf) : null);
      if (features.size <= others.length) return;
      options.timers.schedule(0, () => channel.close());
      done(features);
    });
  }
}

function rangeOf(feature: { name: string; minVersion: number; maxVersion: number }): FeatureRange {
  return { name: feature.name, minSupportedVersion: feature.minVersion, maxSupportedVersion: feature.maxVersion };
}
