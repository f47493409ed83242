import { describe, expect, it } from 'vitest';
import { folderOfTest } from '../testing.ts';
import { readOrCreateClusterId } from './cluster-id.ts';
import { combinedNodes, isBroker, isController, separateNodes } from './node-plans.ts';

describe('node plans', () => {
  it('give both roles to each node', () => {
    expect(combinedNodes(3).map(({ nodeId }) => nodeId)).toEqual([1, 2, 3]);
    expect(combinedNodes(3).every((plan) => isBroker(plan) && isController(plan))).toBe(true);
  });

  it('give one role to each node', () => {
    const plans = separateNodes({ controllers: [100], brokers: [1, 2, 3] });
    expect(plans.filter(isController).map(({ nodeId }) => nodeId)).toEqual([100]);
    expect(plans.filter(isBroker).map(({ nodeId }) => nodeId)).toEqual([1, 2, 3]);
  });
});

describe('cluster id', () => {
  it('is created once per folder, in Kafka’s format', () => {
    const path = folderOfTest();
    const id = readOrCreateClusterId(path);
    expect(id).toMatch(/^[\w-]{22}$/);
    expect(readOrCreateClusterId(path)).toBe(id);
    expect(readOrCreateClusterId(folderOfTest())).not.toBe(id);
  });
});

it.each([
  [1, 1],
  [2, 1],
  [3, 3],
  [4, 3],
  [9, 3],
])('a cluster of %i brokers has %i controllers, as a quorum must', (brokers, controllers) => {
  const nodes = combinedNodes(brokers);
  expect([nodes.filter(isBroker).length, nodes.filter(isController).length]).toEqual([brokers, controllers]);
});
