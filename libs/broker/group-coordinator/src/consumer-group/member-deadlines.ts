import type { StepContext } from '../step-context.ts';
import type { ConsumerGroupSnapshot } from './consumer-group-snapshot.ts';

interface Deadlines {
  readonly sessionMs: number;
  session: number;
  /** Infinity unless the member must revoke partitions. */
  readonly revocation: number;
}

/** Deadlines for the next heartbeat and for revoking partitions (M5), with one timer per member. */
export class MemberDeadlines {
  readonly #groupId: string;
  readonly #members = new Map<string, Deadlines>();

  constructor(groupId: string) {
    this.#groupId = groupId;
  }

  update(step: StepContext, before: ConsumerGroupSnapshot, after: ConsumerGroupSnapshot): void {
    if (before.members === after.members) return;
    for (const memberId of before.members.keys()) {
      if (after.members.has(memberId)) continue;
      this.#members.delete(memberId);
      step.cancel({ type: 'session', groupId: this.#groupId, memberId });
    }
    for (const [memberId, { current, metadata }] of after.members) {
      if (current === before.members.get(memberId)?.current) continue;
      const sessionMs = metadata.classicMemberMetadata?.sessionTimeoutMs ?? step.config.consumerSessionTimeoutMs;
      const revocationMs = current.revoking.size > 0 ? metadata.rebalanceTimeoutMs : Infinity;
      this.#members.set(memberId, {
        sessionMs,
        session: step.monotonicMs + sessionMs,
        revocation: step.monotonicMs + revocationMs,
      });
      step.arm({ type: 'session', groupId: this.#groupId, memberId }, Math.min(sessionMs, revocationMs));
    }
  }

  extendSession(step: StepContext, memberId: string): void {
    const deadlines = this.#members.get(memberId);
    if (deadlines !== undefined) deadlines.session = step.monotonicMs + deadlines.sessionMs;
  }

  /** Returns whether the member has expired. Arms the timer in either case, because the removal may fail. */
  onTimer(step: StepContext, memberId: string): boolean {
    const deadlines = this.#members.get(memberId);
    if (deadlines === undefined) return false;
    const remainingMs = Math.min(deadlines.session, deadlines.revocation) - step.monotonicMs;
    const delayMs = remainingMs > 0 ? remainingMs : step.config.consumerHeartbeatIntervalMs;
    step.arm({ type: 'session', groupId: this.#groupId, memberId }, delayMs);
    return remainingMs <= 0;
  }

  *expired({ monotonicMs }: StepContext): Generator<{ memberId: string; reason: string }> {
    for (const [memberId, { session, revocation }] of this.#members) {
      if (session <= monotonicMs) yield { memberId, reason: 'session expired' };
      else if (revocation <= monotonicMs) yield { memberId, reason: 'it did not revoke its partitions in time' };
    }
  }
}
