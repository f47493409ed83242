/**
 * Persistent election state of a voter: Kafka's `quorum-state` file.
 *
 * A voter writes and syncs the file before it acts on the new state. An epoch is therefore never reused, even if the
 * log lost the tail in which the epoch began (F26).
 */
import { MetadataError } from '../metadata-error.ts';

export interface ElectionState {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly votedId: number;
}

export const QUORUM_STATE_FILE = 'quorum-state';
/** Kafka's version 1 has the same three fields. */
const MAX_DATA_VERSION = 1;

export function encodeElectionState(state: ElectionState, voters: readonly number[]): string {
  return JSON.stringify({
    clusterId: '',
    leaderId: state.leaderId,
    leaderEpoch: state.leaderEpoch,
    votedId: state.votedId,
    appliedOffset: 0,
    currentVoters: voters.map((voterId) => ({ voterId })),
    data_version: 0,
  });
}

/** Returns null if the text is corrupt. Throws UNKNOWN_RECORD for a newer version, whose vote must not be forgotten. */
export function parseElectionState(text: string): ElectionState | null {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    return null;
  }
  if (typeof parsed !== 'object' || parsed === null) return null;
  const { leaderId, leaderEpoch, votedId, data_version: version } = parsed as Record<string, unknown>;
  if (typeof version === 'number' && version > MAX_DATA_VERSION) {
    const message = `${QUORUM_STATE_FILE} has version ${version}, but this release reads only up to version ${MAX_DATA_VERSION}`;
    throw new MetadataError('UNKNOWN_RECORD', message);
  }
  if (typeof leaderId !== 'number' || typeof leaderEpoch !== 'number' || typeof votedId !== 'number') return null;
  return { leaderId, leaderEpoch, votedId };
}
