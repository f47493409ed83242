import { describe, expect, it } from 'vitest';
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { ProducerIdManager } from '../metadata/producer-id-manager.ts';
import { MemoryBroker } from '../metadata/testing/memory-broker.ts';
import { initProducerId } from './22-init-producer-id.ts';

const plain = { transactionalId: null, transactionTimeoutMs: 60_000 };

function setUp() {
  const broker = new MemoryBroker();
  const base = broker.services.clock.now() * 1000;
  return { broker, base, client: broker.client(apis.initProducerId, initProducerId) };
}

describe('InitProducerId', () => {
  it('returns no id before its block is committed', () => {
    const { broker, base, client } = setUp();
    broker.metadata.hold = true;
    const first = client.send(4, plain);
    const second = client.send(4, plain);
    expect([first, second]).toEqual([[], []]);
    broker.metadata.commit();
    expect([first[0]?.producerId, second[0]?.producerId]).toEqual([base, base + 1]);
    expect(broker.metadata.image.nextProducerId).toBe(base + 1000);
  });

  it('continues with the next block without repeating an id', () => {
    const { broker, base, client } = setUp();
    const ids = new Set(Array.from({ length: 2500 }, () => client.call(4, plain).producerId));
    expect(ids.size).toBe(2500);
    expect(broker.metadata.image.nextProducerId).toBe(base + 3000);
  });

  it('starts a new block after a restart, so that no id is repeated', () => {
    const { broker, base, client } = setUp();
    client.call(4, plain);
    const restarted = new ProducerIdManager(broker.metadata, broker.services.controllerChannel);
    restarted.whenAvailable(() => {});
    expect(restarted.tryGenerateProducerId()).toBe(base + 1000);
  });

  it('lets producers retry while the metadata log cannot be written, and serves them afterwards', () => {
    const { broker, base, client } = setUp();
    broker.metadata.failWith = { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message: 'disk full' };
    expect(client.call(4, plain).errorCode).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    broker.metadata.failWith = null;
    expect(client.call(4, plain)).toMatchObject({ errorCode: 0, producerId: base });
  });
});
