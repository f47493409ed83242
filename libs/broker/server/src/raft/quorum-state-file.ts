/**
 * Kafka's `quorum-state` file, which contains the election state that a voter must remember. `write` replaces the file
 * atomically and syncs it before it returns, so the state can be acted upon immediately.
 */
import {
  parseElectionState,
  QUORUM_STATE_FILE,
  type ElectionState,
  encodeElectionState,
} from '@seatlog/metadata-quorum';
import type { FileSystem } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';

export class QuorumStateFile {
  readonly #path: string;
  readonly #files: FileSystem;
  readonly #log: Logger;
  readonly #voters: readonly number[];

  constructor(directory: string, voters: readonly number[], files: FileSystem, log: Logger) {
    this.#path = `${directory}/${QUORUM_STATE_FILE}`;
    this.#voters = voters;
    this.#files = files;
    this.#log = log;
  }

  /** Returns null if there is no readable file. The epochs of the log are used in that case. */
  read(): ElectionState | null {
    if (this.#files.stat(this.#path) === null) return null;
    const state = parseElectionState(Buffer.from(this.#files.readFile(this.#path)).toString('utf8'));
    if (state === null) {
      this.#log.warn('Cannot read quorum-state; using the epochs in the metadata log', {
        path: this.#path,
      });
    }
    return state;
  }

  /** Throws `FileSystemError`. */
  write(state: ElectionState): void {
    this.#files.replaceFile(this.#path, Buffer.from(encodeElectionState(state, this.#voters)));
  }
}
