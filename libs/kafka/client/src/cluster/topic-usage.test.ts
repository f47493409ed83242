import { apis, type RequestOf } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { createHarness, failure, type Harness } from '../testing/harness.ts';

const MINUTE_MS = 60_000;

/** Returns the topics that the metadata requests since the last call have named, and those that they may create. */
function takeRequested({ cluster }: Harness): { named: string[]; creatable: string[] } {
  const bodies = cluster.requests
    .splice(0)
    .flatMap(({ api, body }) => (api === apis.metadata ? [body as RequestOf<typeof apis.metadata>] : []));
  const namesOf = (list: typeof bodies) =>
    [...new Set(list.flatMap(({ topics }) => topics?.map(({ name }) => name ?? '') ?? []))].sort();
  return { named: namesOf(bodies), creatable: namesOf(bodies.filter((body) => body.allowAutoTopicCreation)) };
}

describe('the topics of a metadata request', () => {
  it('may be created only at their first use, and are forgotten after five idle minutes', async () => {
    const harness = createHarness({ metadataMaxAgeMs: MINUTE_MS });
    const { cluster, mockTime, client, write } = harness;
    cluster.createTopic('other', 1);
    await write(['a']);
    expect(takeRequested(harness)).toEqual({ named: ['t'], creatable: ['t'] });
    await mockTime.advance(2.5 * MINUTE_MS);
    await mockTime.until(client.producer().send({ topic: 'other', value: 'a' }));
    expect(takeRequested(harness)).toEqual({ named: ['other', 't'], creatable: ['other'] });
    await mockTime.advance(2.4 * MINUTE_MS);
    expect(takeRequested(harness)).toEqual({ named: ['other', 't'], creatable: [] });
    await mockTime.advance(2 * MINUTE_MS);
    expect(takeRequested(harness)).toEqual({ named: ['other'], creatable: [] });
    await write(['b']);
    expect(takeRequested(harness).creatable).toEqual(['t']);
  });

  it('include a deleted topic, which only a new send may create again', async () => {
    const harness = createHarness({ metadataMaxAgeMs: MINUTE_MS });
    const { cluster, mockTime, client, write } = harness;
    await write(['a']);
    takeRequested(harness);
    cluster.topics.delete('t');
    await mockTime.advance(3 * MINUTE_MS);
    expect(takeRequested(harness)).toEqual({ named: ['t'], creatable: [] });
    const producer = client.producer();
    await mockTime.until(failure(producer.send({ topic: 't', value: 'b' })));
    expect(takeRequested(harness).creatable).toEqual(['t']);
  });

  it.each(['group', 'assigned'])(
    'include those of an idle consumer (%s) until it closes',
    { tags: 'long' },
    async (type) => {
      const harness = createHarness({ metadataMaxAgeMs: MINUTE_MS });
      const { cluster, mockTime, client } = harness;
      const consumer = client.consumer(type === 'group' ? { groupId: 'g', topics: ['t'] } : {});
      if (type === 'assigned') consumer.assign([{ topic: 't', partition: 0 }]);
      const running = consumer.run({ handler: () => {} });
      await mockTime.advance(6 * MINUTE_MS);
      expect(takeRequested(harness).creatable).toEqual(['t']);
      cluster.topics.delete('t');
      await mockTime.advance(1.5 * MINUTE_MS);
      expect(takeRequested(harness)).toEqual({ named: ['t'], creatable: [] });
      await mockTime.until(Promise.all([consumer.close(), running]));
      await mockTime.advance(6 * MINUTE_MS);
      takeRequested(harness);
      await mockTime.advance(2 * MINUTE_MS);
      expect(takeRequested(harness).named).toEqual([]);
    },
  );

  it('are not created for the admin client, or without allowAutoTopicCreation', async () => {
    const admin = createHarness();
    await admin.mockTime.until(admin.client.admin().listOffsets([{ topic: 't', partition: 0 }], 'latest'));
    expect(takeRequested(admin)).toEqual({ named: ['t'], creatable: [] });
    const forbidden = createHarness({ allowAutoTopicCreation: false });
    await forbidden.write(['a']);
    expect(takeRequested(forbidden)).toEqual({ named: ['t'], creatable: [] });
  });
});
