import { ErrorCode } from '@seatlog/kafka-protocol';
import { expect, it } from 'vitest';
import { ReplicatedCluster } from './testing/replicated-cluster.ts';

it.each([
  { broker: 2, effect: { type: 'truncate', offset: 0 }, reason: 'would remove committed records below 2' },
  { broker: 1, effect: { type: 'update-high-watermark', highWatermark: 3 }, reason: 'beyond the end of the log at 2' },
] as const)(
  'R34: a replica that would break an invariant with $effect.type stops alone, and says why',
  async ({ broker, effect, reason }) => {
    const cluster = await ReplicatedCluster.start(3);
    await cluster.assignTopic('seats', [[1, 2, 3]]);
    await cluster.assignTopic('orders', [[broker]]);
    await cluster.produce(1, 'seats', ['a', 'b']);
    await cluster.advance(1200);
    const replica = cluster.replica(broker, 'seats');
    replica.executeFollowerEffect(effect);
    await cluster.advance(1200);

    const error = expect.objectContaining({ code: 'LOG_INVARIANT_BROKEN', message: expect.stringContaining(reason) });
    expect(cluster.node(broker).logLines).toContainEqual(
      expect.objectContaining({ level: 'error', topic: 'seats', error }),
    );
    expect([replica.highWatermark, replica.logEndOffset]).toEqual([2, 2]);
    expect(cluster.isr('seats')).toEqual([3 - broker, 3]);
    const responses = [
      await cluster.produce(3 - broker, 'seats', ['c']),
      await cluster.produce(broker, 'orders', ['d']),
    ];
    await cluster.advance(600);
    expect(responses.map((response) => response()?.errorCode)).toEqual([ErrorCode.NONE, ErrorCode.NONE]);
  },
);
