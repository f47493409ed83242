import { type MetadataImage, emptyImage } from '@seatlog/metadata-quorum';
import { type ClusterView, type BrokerStatus, UNKNOWN_BROKER_EPOCH } from '@seatlog/replication';

/** The cluster as replication sees it, from the image that is being applied or was applied last. */
export class ImageClusterView implements ClusterView {
  readonly #nodeId: number;
  image: MetadataImage = emptyImage;
  /** Returns the broker epoch of this process's own registration. If undefined, the image's epoch is used. */
  registeredEpoch: (() => number) | undefined;

  constructor(nodeId: number) {
    this.#nodeId = nodeId;
  }

  get brokerEpoch(): number {
    return this.registeredEpoch?.() ?? this.broker(this.#nodeId)?.epoch ?? UNKNOWN_BROKER_EPOCH;
  }

  broker(brokerId: number): BrokerStatus | undefined {
    return this.image.brokers.get(brokerId);
  }
}
