/**
 * An active controller for tests. Its brokers only register and send heartbeats, on a clock that the test advances.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import { alterPartitions, type WriteOutcome, createTopics, partitionOf, randomUuid } from '@seatlog/metadata-quorum';
import { ManualClock, SeededRandom } from '@seatlog/runtime/testing';
import { controllerSchema } from '../../config/controller-schema.ts';
import { loadConfig } from '../../config/load.ts';
import { silentLogger } from '../../logger.ts';
import { createMetrics } from '../../metrics.ts';
import type { ControllerServices } from '../../raft/controller-services.ts';
import { registrationOf } from '../../testing/requests.ts';
import { ActiveControllerService } from '../active-controller-service.ts';
import type { HeartbeatResponse } from '../heartbeat-decision.ts';
import { MemoryQuorum } from './memory-quorum.ts';

/** Value of `broker.session.timeout.ms`. */
export const SESSION_MS = 9000;
/** Value of `broker.heartbeat.interval.ms`. */
export const HEARTBEAT_MS = 2000;
export const CONTROLLER = 100;

function responseOf<Response>(ask: (done: (outcome: WriteOutcome<Response>) => void) => void): Response {
  const outcomes: WriteOutcome<Response>[] = [];
  ask((outcome) => outcomes.push(outcome));
  const [outcome] = outcomes;
  if (outcome?.type !== 'committed') throw new Error(`no response: ${JSON.stringify(outcome)}`);
  return outcome.response;
}

export class ControllerHarness {
  readonly clock = new ManualClock();
  readonly random = new SeededRandom(3);
  readonly quorum: MemoryQuorum;
  readonly service: ActiveControllerService;
  /** Only those that the handlers of a controller use. */
  readonly services: ControllerServices;
  readonly schema;
  readonly epochs = new Map<number, number>();

  constructor(nodeId = CONTROLLER) {
    this.quorum = new MemoryQuorum(nodeId);
    const { config } = loadConfig({});
    this.schema = controllerSchema(config);
    const { quorum, schema, clock, random } = this;
    const options = {
      quorum,
      crashes: { onFailure: () => {}, watchOf: () => undefined },
      config,
      schema,
      clock,
      timers: clock,
      random,
      log: silentLogger,
      metrics: createMetrics(),
    };
    this.service = new ActiveControllerService(options);
    const topicCreation = { defaults: { numPartitions: 1, replicationFactor: 1 }, schema, random };
    const services = { ...options, metadata: quorum, controller: this.service, topicCreation };
    this.services = services as unknown as ControllerServices;
  }

  register(brokerId: number, incarnationId = randomUuid(this.random), previousBrokerEpoch = -1) {
    const request = { ...registrationOf(brokerId, incarnationId), previousBrokerEpoch };
    const response = responseOf<{ errorCode: number; brokerEpoch: number }>((done) =>
      this.service.register(request, done),
    );
    if (response.errorCode === ErrorCode.NONE) this.epochs.set(brokerId, response.brokerEpoch);
    return response;
  }

  beat(
    brokerId: number,
    more: { wantFence?: boolean; wantShutDown?: boolean; epoch?: number; offset?: number } = {},
  ): HeartbeatResponse {
    return responseOf((done) =>
      this.service.heartbeat(
        {
          brokerId,
          brokerEpoch: more.epoch ?? this.epochs.get(brokerId) ?? -1,
          currentMetadataOffset: more.offset ?? this.quorum.image.lastOffset,
          wantFence: more.wantFence ?? false,
          wantShutDown: more.wantShutDown ?? false,
          isConnected: () => true,
        },
        done,
      ),
    );
  }

  start(...brokerIds: readonly number[]): void {
    for (const brokerId of brokerIds) {
      this.register(brokerId);
      this.beat(brokerId);
    }
  }

  /** Records the last contact with the quorum leader, which is also a broker here, and removes the leader. */
  loseLeader(leaderId: number): void {
    const { epoch } = this.quorum.leader;
    this.quorum.previousLeader = { leaderId, epoch, lastContactMs: this.clock.monotonic() };
    this.quorum.lead(-1);
  }

  /** Advances the clock while these brokers send heartbeats. */
  advance(milliseconds: number, ...brokerIds: readonly number[]): void {
    for (let passed = 0; passed < milliseconds; passed += 500) {
      this.clock.advance(500);
      for (const brokerId of brokerIds) this.beat(brokerId);
    }
  }

  createTopic(name: string, replicationFactor: number): void {
    const topics = [{ name, numPartitions: 1, replicationFactor, assignments: [], configs: [] }];
    const context = this.services.topicCreation;
    const [created] = responseOf<readonly { errorCode: number }[]>((done) =>
      this.quorum.change((image) => createTopics(image, { topics, validateOnly: false }, context), done),
    );
    if (created?.errorCode !== ErrorCode.NONE) throw new Error(`${name} was not created`);
  }

  /** Sends an ISR proposal of the leader. */
  propose(topic: string, isr: readonly number[]): void {
    const { leader, leaderEpoch, partitionEpoch } = this.partition(topic);
    const proposal = {
      topicId: this.quorum.image.topics.get(topic)?.id ?? '',
      partitionIndex: 0,
      leaderEpoch,
      partitionEpoch,
      isr: isr.map((brokerId) => ({ brokerId, brokerEpoch: -1 })),
      leaderRecoveryState: 0,
    };
    const sender = { brokerId: leader, brokerEpoch: this.epochs.get(leader) ?? -1 };
    const { partitions } = responseOf<{ partitions: readonly { errorCode: number }[] }>((done) =>
      this.quorum.change((image) => alterPartitions(image, { ...sender, partitions: [proposal] }, this.schema), done),
    );
    if (partitions[0]?.errorCode !== ErrorCode.NONE) throw new Error(`the ISR of ${topic} did not change`);
  }

  partition(topic: string) {
    const partition = partitionOf(this.quorum.image, topic, 0);
    if (partition === undefined) throw new Error(`there is no ${topic}`);
    return partition;
  }

  isFenced(brokerId: number): boolean | undefined {
    return this.quorum.image.brokers.get(brokerId)?.fenced;
  }
}
