/**
 * This node as the active controller during one term. Passes the records of each decision to the log, and responds
 * when they are committed and applied.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import {
  type WriteOutcome,
  type MetadataImage,
  type ControllerResult,
  QuorumController,
  type RecordsToAppend,
} from '@seatlog/metadata-quorum';
import type { ControllerTerm } from './metadata-quorum.ts';

export class ActiveController implements ControllerTerm {
  readonly #controller: QuorumController;
  readonly #append: (records: RecordsToAppend) => void;
  #hasEnded = false;

  /** Starts with the committed image. `append` gets the batches in order. */
  constructor(committed: MetadataImage, epoch: number, append: (records: RecordsToAppend) => void) {
    this.#controller = new QuorumController(committed, epoch);
    this.#append = append;
  }

  get epoch(): number {
    return this.#controller.epoch;
  }

  get writtenImage(): MetadataImage {
    return this.#controller.latestImage;
  }

  change<Response>(
    decide: (image: MetadataImage) => ControllerResult<Response>,
    done: (outcome: WriteOutcome<Response>) => void,
  ): void {
    if (this.#hasEnded) return done(notController());
    const records = this.#controller.appendWriteEvent(decide, done);
    if (records !== null) this.#append(records);
  }

  /** Call this when everything up to `offset` is committed and applied. */
  committed(offset: number): void {
    if (!this.#hasEnded) this.#controller.committed(offset);
  }

  /** Fails all pending changes with this error, and later ones with NOT_CONTROLLER. */
  end(image: MetadataImage, errorCode: number, message: string): void {
    this.#hasEnded = true;
    this.#controller.renounce(image, errorCode, message);
  }
}

export function notController(): {
  readonly type: 'failed';
  readonly errorCode: number;
  readonly message: string;
} {
  return {
    type: 'failed',
    errorCode: ErrorCode.NOT_CONTROLLER,
    message: 'This node is not the active controller.',
  };
}
