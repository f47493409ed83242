/**
 * The cluster metadata as seen by this broker, and the only way to change it.
 *
 * `image` is the result of all committed records of `__cluster_metadata-0`. A change is a pure decision of
 * `metadata-quorum`: it reads the image and returns records and a response. Decisions run one after another, each on
 * an image that contains the records of all previous ones. `done` is called once the records are committed and this
 * broker has applied them, so that the leaders of a new topic serve it before the client receives the response.
 */
import type { WriteOutcome, MetadataImage, ControllerResult } from '@seatlog/metadata-quorum';

export type { WriteOutcome } from '@seatlog/metadata-quorum';

export type ImageListener = (image: MetadataImage, previous: MetadataImage) => void;

export interface MetadataService {
  /** The latest committed image that this broker has applied. */
  readonly image: MetadataImage;
  /** Node id of the active controller; -1 if unknown. */
  readonly controllerId: number;
  readonly clusterId: string;
  readonly nodeId: number;

  change<Response>(
    decide: (image: MetadataImage) => ControllerResult<Response>,
    done: (outcome: WriteOutcome<Response>) => void,
  ): void;

  /**
   * Calls `listener` after each committed change, in order, once the replicas have applied it. Returns a function that
   * unsubscribes.
   */
  subscribe(listener: ImageListener): () => void;
}
