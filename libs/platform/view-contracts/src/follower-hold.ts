/**
 * Holds the followers of a leader, so that the leader can be killed while it has records that they lack. The control
 * room and the console both show this, because by hand it is hardly possible within a session timeout.
 */

/**
 * Longer than `replica.fetch.wait.max.ms`. Until then, the leader would put new records into the sockets of the paused
 * followers, as the response to their last fetch.
 */
const LAST_FETCH_MS = 900;

export interface StagedBroker {
  pause(): unknown;
  resume(): unknown;
  kill(): Promise<unknown>;
}

/** Disposal resumes the followers. */
export class FollowerHold extends AsyncDisposableStack {
  /** Pauses the followers, and then waits. After the default time, no new record reaches them. */
  async begin(followers: readonly StagedBroker[], waitMs = LAST_FETCH_MS): Promise<void> {
    for (const follower of followers) {
      await follower.pause();
      this.defer(async () => void (await follower.resume()));
    }
    await new Promise((resolve) => setTimeout(resolve, waitMs));
  }

  /** The followers resume only after the kill, because they must not fetch from a leader that is still alive. */
  async killLeader(leader: StagedBroker): Promise<void> {
    await leader.kill();
    await this.disposeAsync();
  }
}
