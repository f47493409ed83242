/**
 * Creates topics on demand: for a Metadata request, or when the group coordinator needs `__consumer_offsets`. The
 * request contains this broker's defaults and goes to the active controller.
 *
 * A topic has at most one creation request in flight; later callers wait for the same result. `done` is called when
 * this broker's metadata shows leaders for all topics. It gets the error of each topic that was not created; an
 * existing topic is not an error.
 */
import { apis, ErrorCode, type RequestInput } from '@seatlog/kafka-protocol';
import type { Timers } from '@seatlog/runtime';
import type { MetadataService } from '../metadata/metadata-service.ts';
import { MAX_VISIBILITY_DELAY_MS, topicsHaveLeaders, waitUntilVisible } from './metadata-visibility.ts';
import type { ControllerRequests } from './controller-requests.ts';

const CREATION_TIMEOUT_MS = 10_000;
/** Further topics fail with THROTTLING_QUOTA_EXCEEDED, which clients retry. */
const MAX_IN_FLIGHT_TOPICS = 1000;

export type TopicToCreate = RequestInput<typeof apis.createTopics>['topics'][number];

export interface CreationFailure {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

type Done = (failures: ReadonlyMap<string, CreationFailure>) => void;
type TopicDone = (failure: CreationFailure | null) => void;

export interface AutoTopicCreationOptions {
  readonly metadata: MetadataService;
  readonly controllerChannel: ControllerRequests;
  readonly timers: Timers;
}

export class AutoTopicCreationManager {
  readonly #options: AutoTopicCreationOptions;
  /** Callbacks that wait for a topic, by topic name. */
  readonly #inFlight = new Map<string, TopicDone[]>();

  constructor(options: AutoTopicCreationOptions) {
    this.#options = options;
  }

  create(topics: readonly TopicToCreate[], done: Done): void {
    const failures = new Map<string, CreationFailure>();
    const byName = new Map(topics.map((topic) => [topic.name, topic]));
    let missing = byName.size;
    if (missing === 0) return done(failures);
    const toSend: TopicToCreate[] = [];
    for (const topic of byName.values()) {
      this.#enqueue(topic, toSend, (failure) => {
        if (failure !== null) failures.set(topic.name, failure);
        missing -= 1;
        if (missing === 0) done(failures);
      });
    }
    if (toSend.length > 0) this.#send(toSend);
  }

  #enqueue(topic: TopicToCreate, toSend: TopicToCreate[], done: TopicDone): void {
    const waiting = this.#inFlight.get(topic.name);
    if (waiting !== undefined) waiting.push(done);
    else if (this.#inFlight.size >= MAX_IN_FLIGHT_TOPICS) {
      done({
        errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED,
        errorMessage: 'Too many topics are being created.',
      });
    } else {
      this.#inFlight.set(topic.name, [done]);
      toSend.push(topic);
    }
  }

  #send(topics: readonly TopicToCreate[]): void {
    const { controllerChannel } = this.#options;
    const request = { topics, timeoutMs: CREATION_TIMEOUT_MS, validateOnly: false };
    const { maxVersion } = apis.createTopics;
    controllerChannel.send(apis.createTopics, maxVersion, request, { timeoutMs: CREATION_TIMEOUT_MS }, (outcome) => {
      if (outcome.type === 'failed') {
        const failure = { errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage: outcome.reason };
        for (const { name } of topics) this.#complete(name, failure);
        return;
      }
      const results = new Map(outcome.response.topics.map((result) => [result.name, result]));
      for (const { name } of topics) this.#handleResult(name, results.get(name));
    });
  }

  #handleResult(name: string, result: CreationFailure | undefined): void {
    const { metadata, timers } = this.#options;
    const errorCode = result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) {
      this.#complete(name, { errorCode, errorMessage: result?.errorMessage ?? null });
      return;
    }
    waitUntilVisible(metadata, timers, topicsHaveLeaders([name]), MAX_VISIBILITY_DELAY_MS, () =>
      this.#complete(name, null),
    );
  }

  #complete(name: string, failure: CreationFailure | null): void {
    const waiting = this.#inFlight.get(name) ?? [];
    this.#inFlight.delete(name);
    for (const done of waiting) done(failure);
  }
}
