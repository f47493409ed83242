/** Runs a shard with virtual time, a log with controllable replication, and clients that store their responses. */
import type { CoordinatorRecord } from '@seatlog/kafka-protocol';
import { ManualClock, SeededRandom } from '@seatlog/runtime/testing';
import { defaultGroupConfig, type GroupConfig } from '../config.ts';
import type { ClusterTopics } from '../consumer-group/consumer-group-snapshot.ts';
import type { GroupEffect } from '../effects.ts';
import type { GroupEvent, GroupRequest, GroupRequestBody, GroupRequestType, RequestToken } from '../events.ts';
import { GroupCoordinatorShard } from '../group-coordinator-shard.ts';
import { ReplayedState } from '../loading/replayed-state.ts';
import type { GroupResponse, GroupResponseTo } from '../responses.ts';
import { timerKey } from '../timers.ts';
import { GroupActor, type ActorOptions, stabilize } from './group-actor.ts';

/** Request that was sent. `response` is undefined while it is delayed. */
export interface SentRequest<Response> {
  readonly response: Response | undefined;
}

interface HeldAppend {
  readonly appendId: number;
  readonly records: readonly CoordinatorRecord[];
}

export class GroupHarness {
  readonly clock = new ManualClock();
  readonly random = new SeededRandom(1);
  readonly config: GroupConfig;
  /** Replicated records, oldest first. */
  readonly log: CoordinatorRecord[] = [];
  readonly logLines: string[] = [];
  shard: GroupCoordinatorShard;
  clusterTopics: ClusterTopics = new Map();
  #nextToken = 1;
  #responses = new Map<RequestToken, GroupResponse>();
  #timers = new Map<string, () => void>();
  #isHolding = false;
  #held: HeldAppend[] = [];
  #events: GroupEvent[] = [];
  #isRunning = false;

  constructor(config: Partial<GroupConfig> = {}, log: readonly CoordinatorRecord[] = []) {
    this.config = { ...defaultGroupConfig, ...config };
    this.log.push(...log);
    this.shard = this.#load();
  }

  member(name: string, options: ActorOptions = {}): GroupActor {
    return new GroupActor(this, name, options);
  }

  advance(milliseconds: number): void {
    this.clock.advance(milliseconds);
  }

  sendRequest<T extends GroupRequestType>(
    request: { readonly type: T } & GroupRequestBody<T>,
  ): SentRequest<GroupResponseTo<T>> {
    const token = this.#nextToken++;
    // Adding the token makes it a request of the same type again, which TypeScript cannot infer.
    this.send({ ...request, token } as unknown as GroupRequest);
    const responses = this.#responses;
    return {
      get response() {
        // The response to a request has the same type.
        return responses.get(token) as GroupResponseTo<T> | undefined;
      },
    };
  }

  send(event: GroupEvent): void {
    this.#events.push(event);
    if (this.#isRunning) return;
    this.#isRunning = true;
    for (let next = this.#events.shift(); next !== undefined; next = this.#events.shift()) {
      const now = { wallClockMs: this.clock.now(), monotonicMs: this.clock.monotonic() };
      for (const effect of this.shard.step(next, now)) this.#execute(effect);
    }
    this.#isRunning = false;
  }

  /** Stops replication until `releaseAppends`. */
  holdAppends(): void {
    this.#isHolding = true;
  }

  /** Completes the held appends, with success or with `errorCode`, and resumes replication. */
  releaseAppends(errorCode = 0): void {
    this.#isHolding = false;
    const held = this.#held;
    this.#held = [];
    for (const append of held) this.#completeAppend(append, errorCode);
  }

  get heldAppends(): number {
    return this.#held.length;
  }

  /** Replaces the coordinator with a new one that loads the log. */
  failOver(): void {
    for (const cancel of this.#timers.values()) cancel();
    this.#timers.clear();
    this.#held = [];
    this.#isHolding = false;
    this.shard = this.#load();
  }

  get armedTimers(): number {
    return this.#timers.size;
  }

  contents(): ReplayedState {
    const contents = new ReplayedState();
    for (const { key, value } of this.log) contents.replay(key, value);
    return contents;
  }

  #load(): GroupCoordinatorShard {
    this.shard = new GroupCoordinatorShard(this.config, this.contents());
    this.send({ type: 'loaded' });
    return this.shard;
  }

  #execute(effect: GroupEffect): void {
    switch (effect.type) {
      case 'respond':
        if (this.#responses.has(effect.token)) throw new Error(`duplicate response to request ${effect.token}`);
        this.#responses.set(effect.token, effect.response);
        return;
      case 'arm-timer': {
        const key = timerKey(effect.timer);
        this.#timers.get(key)?.();
        const cancel = this.clock.schedule(effect.delayMs, () => {
          this.#timers.delete(key);
          this.send({ type: 'timer-fired', timer: effect.timer });
        });
        this.#timers.set(key, cancel);
        return;
      }
      case 'cancel-timer': {
        const key = timerKey(effect.timer);
        this.#timers.get(key)?.();
        this.#timers.delete(key);
        return;
      }
      case 'append':
        if (this.#isHolding) this.#held.push(effect);
        else this.#completeAppend(effect, 0);
        return;
      case 'watch-member':
        return;
      case 'log':
        this.logLines.push(effect.message);
    }
  }

  #completeAppend({ appendId, records }: HeldAppend, errorCode: number): void {
    // NOT_ENOUGH_REPLICAS_AFTER_APPEND
    if (errorCode === 0 || errorCode === 20) this.log.push(...records);
    this.send({ type: 'appended', appendId, errorCode });
  }
}

/** Returns a stable group of two members, in which Ada is the leader. */
export function stablePair(): { harness: GroupHarness; ada: GroupActor; bob: GroupActor } {
  const harness = new GroupHarness();
  const ada = harness.member('ada');
  const bob = harness.member('bob');
  stabilize(harness, ada, bob);
  return { harness, ada, bob };
}
