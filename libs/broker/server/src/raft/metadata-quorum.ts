/**
 * The metadata quorum as the rest of a node sees it: the quorum's leader, the committed metadata, and the terms in
 * which this node is the active controller.
 *
 * A term starts when this node leads the quorum and its leader change record is committed, because the committed image
 * is complete then. It ends with the leadership. The changes of a term are decided one after another, and each
 * response waits until the records are committed and applied by this node. Outside a term, changes fail with
 * NOT_CONTROLLER.
 */
import type {
  WriteOutcome,
  MetadataImage,
  ControllerResult,
  PreviousLeader,
  QuorumDescription,
  QuorumVoter,
} from '@seatlog/metadata-quorum';
import type { MetadataService } from '../metadata/metadata-service.ts';

export type { QuorumVoter };

export interface QuorumLeader {
  /** -1 if the leader is unknown. */
  readonly id: number;
  readonly epoch: number;
}

/** A period in which this node is the active controller. */
export interface ControllerTerm {
  /** Epoch of the quorum, which is also the controller epoch. */
  readonly epoch: number;
  /** The image after all decisions so far, committed or not. The next decision is based on it. */
  readonly writtenImage: MetadataImage;
  /** Like `MetadataService.change`, but fails with NOT_CONTROLLER once the term has ended. */
  change<Response>(
    decide: (image: MetadataImage) => ControllerResult<Response>,
    done: (outcome: WriteOutcome<Response>) => void,
  ): void;
}

export interface TermListener {
  /**
   * Called when this node becomes the active controller. The quorum's `image` then contains everything that was ever
   * committed.
   */
  termBegan(term: ControllerTerm): void;
  /**
   * Called when this node has resigned as active controller. Its pending changes have already failed with
   * NOT_CONTROLLER.
   */
  termEnded(term: ControllerTerm): void;
}

export interface MetadataQuorum extends MetadataService {
  readonly leader: QuorumLeader;
  /** The voters of the quorum, with the addresses of their controller listeners. */
  readonly voters: readonly QuorumVoter[];
  /**
   * During a term: the leader that this node followed before, and the time of the last contact with it. Null if there
   * was none.
   */
  readonly previousLeader: PreviousLeader | null;
  /** The current term; null while this node is not the active controller. */
  readonly term: ControllerTerm | null;
  /** Calls `listener` after each change of the leader or the epoch. Returns a function that unsubscribes it. */
  onLeaderChange(listener: (leader: QuorumLeader) => void): () => void;
  /**
   * Calls `listener` at the start and the end of each term, and immediately if a term is active. Returns a function
   * that unsubscribes it.
   */
  onTerm(listener: TermListener): () => void;
}

/** Adds the details for the `/state` endpoint and the metrics. */
export interface DescribedQuorum extends MetadataQuorum {
  readonly description: QuorumDescription;
}
