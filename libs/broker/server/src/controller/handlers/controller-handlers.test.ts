import {
  type Api,
  apis,
  decodeResponse,
  encodeRequest,
  ErrorCode,
  type ResponseOf,
  ZERO_UUID,
} from '@seatlog/kafka-protocol';
import { partitionOf, supportedFeatures } from '@seatlog/metadata-quorum';
import { beforeEach, describe, expect, it } from 'vitest';
import { newTopic } from '../../testing/requests.ts';
import { LocalController } from '../local-controller.ts';
import { ControllerHarness } from '../testing/controller-harness.ts';
import { CLUSTER_ID, type MemoryQuorum } from '../testing/memory-quorum.ts';

const SIZE_BYTES = 4;
const INCARNATION = 'AAAAAAAAAAAAAAAAAAAABQ';

let quorum: MemoryQuorum;
let controller: LocalController;
let harness: ControllerHarness;

beforeEach(() => {
  harness = new ControllerHarness();
  quorum = harness.quorum;
  controller = new LocalController(harness.services);
});

function ask<Response, RequestIn>(
  api: Api<unknown, Response, RequestIn, never>,
  version: number,
  body: RequestIn,
): Response {
  const responses: Response[] = [];
  controller.send(api, version, body, (outcome) => {
    if (outcome.type === 'response') responses.push(outcome.response);
  });
  const [response] = responses;
  if (response === undefined) throw new Error(`no response from ${api.name}`);
  return response;
}

function register(
  brokerId: number,
  version: number = apis.brokerRegistration.maxVersion,
  features = supportedFeatures,
  clusterId = CLUSTER_ID,
) {
  return ask(apis.brokerRegistration, version, {
    brokerId,
    clusterId,
    incarnationId: INCARNATION,
    listeners: [{ name: 'PLAINTEXT', host: 'localhost', port: 9092, securityProtocol: 0 }],
    features,
    rack: null,
  });
}

function heartbeat(brokerId: number, brokerEpoch: number, version: number = apis.brokerHeartbeat.maxVersion) {
  return ask(apis.brokerHeartbeat, version, {
    brokerId,
    brokerEpoch,
    currentMetadataOffset: brokerEpoch,
    wantFence: false,
    wantShutDown: false,
    offlineLogDirs: [],
  });
}

/** Registers the live brokers 1 and 2, and creates topic `t` on both. Returns the topic id. */
function withTopic(): string {
  harness.start(1, 2);
  harness.createTopic('t', 2);
  return quorum.image.topics.get('t')?.id ?? ZERO_UUID;
}

describe('BrokerRegistration and BrokerHeartbeat', () => {
  it.each([0, 1, 2, 3, 4])('registration version %i returns the offset of its record as the epoch', (version) => {
    expect(register(1, version)).toMatchObject({
      errorCode: 0,
      brokerEpoch: quorum.image.brokers.get(1)?.epoch,
    });
  });

  it.each([0, 1, 2])('heartbeat version %i reports that the broker has caught up and is unfenced', (version) => {
    const { brokerEpoch } = register(1);
    expect(heartbeat(1, brokerEpoch, version)).toMatchObject({
      errorCode: 0,
      isCaughtUp: true,
      isFenced: false,
      shouldShutDown: false,
    });
  });

  it('X30: rejects a broker that does not support the transaction version of the cluster', () => {
    const others = supportedFeatures.filter(({ name }) => name !== 'transaction.version');
    const older = { name: 'transaction.version', minSupportedVersion: 0, maxSupportedVersion: 1 };
    expect(register(1, 4, others).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
    expect(register(1, 4, [...others, older]).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
    expect(quorum.image.brokers.size).toBe(0);
  });

  it('rejects a broker of another cluster with INCONSISTENT_CLUSTER_ID', () => {
    const response = register(1, 4, supportedFeatures, 'AnotherClusterIdAAAAAA');
    expect(response).toMatchObject({ errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID, brokerEpoch: -1 });
    expect(quorum.image.brokers.size).toBe(0);
  });
});

describe('R13: AlterPartition', () => {
  function propose(version: number, topicId: string, isr: readonly number[], more: object = {}) {
    const partition = partitionOf(quorum.image, 't', 0);
    const brokerId = partition?.leader ?? -1;
    const epochOf = (id: number): number => quorum.image.brokers.get(id)?.epoch ?? -1;
    const newIsrWithEpochs = isr.map((id) => ({ brokerId: id, brokerEpoch: epochOf(id) }));
    const { leaderEpoch = -1, partitionEpoch = -1 } = partition ?? {};
    const members = version >= 3 ? { newIsrWithEpochs } : { newIsr: isr };
    const topics = [{ topicId, partitions: [{ partitionIndex: 0, leaderEpoch, partitionEpoch, ...members, ...more }] }];
    return ask(apis.alterPartition, version, { brokerId, brokerEpoch: epochOf(brokerId), topics });
  }

  it.each([2, 3])('version %i changes the ISR, and returns the new state of the partition', (version) => {
    const topicId = withTopic();
    const leader = partitionOf(quorum.image, 't', 0)?.leader ?? -1;
    expect(propose(version, topicId, [leader])).toMatchObject({
      errorCode: 0,
      topics: [{ topicId, partitions: [{ errorCode: 0, leaderId: leader, isr: [leader], partitionEpoch: 1 }] }],
    });
    expect(partitionOf(quorum.image, 't', 0)?.isr).toEqual([leader]);
  });

  it.each<[string, number, object]>([
    ['an older leader epoch', ErrorCode.FENCED_LEADER_EPOCH, { leaderEpoch: -1 }],
    ['a newer one', ErrorCode.NOT_CONTROLLER, { leaderEpoch: 7 }],
    ['an older partition epoch', ErrorCode.INVALID_UPDATE_VERSION, { partitionEpoch: -1 }],
  ])('with %s is rejected, and nothing changes', (_what, errorCode, more) => {
    const topicId = withTopic();
    const before = quorum.image;
    const response = propose(3, topicId, [1, 2], more);
    expect(response.topics[0]?.partitions[0]).toMatchObject({ errorCode });
    expect(quorum.image).toBe(before);
  });

  it('with the epoch of another incarnation of a member: INELIGIBLE_REPLICA', () => {
    const topicId = withTopic();
    const isr = [1, 2].map((brokerId) => ({ brokerId, brokerEpoch: 1 }));
    const response = propose(3, topicId, [1, 2], { newIsrWithEpochs: isr });
    expect(response.topics[0]?.partitions[0]).toMatchObject({ errorCode: ErrorCode.INELIGIBLE_REPLICA });
  });

  it('from an earlier incarnation of the leader: STALE_BROKER_EPOCH', () => {
    withTopic();
    const response = ask(apis.alterPartition, 3, { brokerId: 1, brokerEpoch: 0, topics: [] });
    expect(response).toMatchObject({ errorCode: ErrorCode.STALE_BROKER_EPOCH, topics: [] });
  });
});

describe('AllocateProducerIds', () => {
  it('rejects an epoch that is not the broker’s', () => {
    register(1);
    expect(ask(apis.allocateProducerIds, 0, { brokerId: 1, brokerEpoch: 99 })).toMatchObject({
      errorCode: ErrorCode.STALE_BROKER_EPOCH,
      producerIdLen: 0,
    });
  });
});

describe('Envelope', () => {
  function wrapped(requestData: Uint8Array) {
    return ask(apis.envelope, 0, {
      requestData,
      requestPrincipal: null,
      clientHostAddress: Uint8Array.of(10, 0, 0, 1),
    });
  }

  function createRequest(version: number): Uint8Array {
    const body = { topics: [newTopic('wrapped')], timeoutMs: 1000 };
    return Buffer.concat(encodeRequest(apis.createTopics, version, 41, 'admin', body)).subarray(SIZE_BYTES);
  }

  function inside(response: ResponseOf<typeof apis.envelope>, version: number) {
    return decodeResponse(apis.createTopics, version, response.responseData ?? new Uint8Array(0));
  }

  it.each([2, 5, 7])('forwards CreateTopics %i, and the response has the client’s correlation id', (version) => {
    withTopic();
    const response = wrapped(createRequest(version));
    expect(response.errorCode).toBe(0);
    expect(inside(response, version)).toMatchObject({
      correlationId: 41,
      body: { topics: [{ name: 'wrapped', errorCode: 0 }] },
    });
    expect(quorum.image.topics.has('wrapped')).toBe(true);
  });

  it('returns NOT_CONTROLLER itself if this node is not, or is no longer, the active controller', () => {
    withTopic();
    quorum.failWith = { errorCode: ErrorCode.NOT_CONTROLLER, message: 'the term has ended' };
    expect(wrapped(createRequest(7))).toMatchObject({
      errorCode: ErrorCode.NOT_CONTROLLER,
      responseData: null,
    });
    quorum.failWith = null;
    quorum.lead(101);
    expect(wrapped(createRequest(7))).toMatchObject({
      errorCode: ErrorCode.NOT_CONTROLLER,
      responseData: null,
    });
  });

  it('rejects APIs that are not admin APIs, unsupported versions and malformed requests', () => {
    const produce = createRequest(7);
    produce[1] = apis.produce.key;
    const unserved = createRequest(7);
    unserved[3] = 99;
    expect(
      [produce, unserved, Uint8Array.of(0, 19, 0), createRequest(7).subarray(0, 20)].map(
        (bytes) => wrapped(bytes).errorCode,
      ),
    ).toEqual([
      ErrorCode.INVALID_REQUEST,
      ErrorCode.UNSUPPORTED_VERSION,
      ErrorCode.INVALID_REQUEST,
      ErrorCode.INVALID_REQUEST,
    ]);
  });
});

describe('a node that is not the active controller responds with NOT_CONTROLLER in the format of each API', () => {
  const NOT_CONTROLLER = { errorCode: ErrorCode.NOT_CONTROLLER };
  const config = { name: 'retention.ms', value: '1' };

  beforeEach(() => quorum.lead(101));

  it('for broker APIs', () => {
    expect(register(1)).toMatchObject({ ...NOT_CONTROLLER, brokerEpoch: -1 });
    expect(heartbeat(1, 1)).toMatchObject(NOT_CONTROLLER);
    expect(ask(apis.allocateProducerIds, 0, { brokerId: 1, brokerEpoch: 1 })).toMatchObject(NOT_CONTROLLER);
    expect(ask(apis.alterPartition, 3, { brokerId: 1, topics: [] })).toMatchObject(NOT_CONTROLLER);
  });

  it('for admin APIs', () => {
    const topic = { name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    expect(ask(apis.createTopics, 7, { topics: [topic], timeoutMs: 1, validateOnly: false }).topics).toMatchObject([
      { name: 't', ...NOT_CONTROLLER },
    ]);
    expect(ask(apis.deleteTopics, 5, { topicNames: ['t'], timeoutMs: 1 }).responses).toMatchObject([
      { name: 't', ...NOT_CONTROLLER },
    ]);
    expect(
      ask(apis.createPartitions, 3, {
        topics: [{ name: 't', count: 2, assignments: null }],
        timeoutMs: 1,
        validateOnly: false,
      }).results,
    ).toMatchObject([{ name: 't', ...NOT_CONTROLLER }]);
    const resource = { resourceType: 2, resourceName: 't' };
    expect(
      ask(apis.incrementalAlterConfigs, 1, {
        resources: [{ ...resource, configs: [{ ...config, configOperation: 0 }] }],
        validateOnly: false,
      }).responses,
    ).toMatchObject([{ ...resource, ...NOT_CONTROLLER }]);
    expect(
      ask(apis.alterConfigs, 2, { resources: [{ ...resource, configs: [config] }], validateOnly: false }).responses,
    ).toMatchObject([{ ...resource, ...NOT_CONTROLLER }]);
  });
});
