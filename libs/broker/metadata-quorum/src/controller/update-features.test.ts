import { ErrorCode } from '@seatlog/kafka-protocol';
import { expect, it } from 'vitest';
import { TestCluster } from '../testing/cluster.ts';
import { supportedFeatures } from './features.ts';
import { type FeatureUpdate, updateFeatures, UpgradeType } from './update-features.ts';

const { UPGRADE, SAFE_DOWNGRADE, UNSAFE_DOWNGRADE } = UpgradeType;
const firstRelease = supportedFeatures.slice(0, 2);
const controllers = new Map([[1, supportedFeatures]]);
const groups = { name: 'group.version', level: 1, upgradeType: UPGRADE };
const request = (...updates: FeatureUpdate[]) => ({
  updates,
  validateOnly: false,
});

function withoutGroups() {
  const cluster = new TestCluster();
  cluster.append([{ type: 'FeatureLevelRecord', name: 'group.version', featureLevel: 0 }]);
  return cluster;
}

it('writes the new level once, and nothing when it only validates', () => {
  const cluster = withoutGroups();
  const validated = updateFeatures(cluster.image, { ...request(groups), validateOnly: true }, controllers);
  expect(validated).toEqual({ records: [], response: { errorCode: ErrorCode.NONE, errorMessage: null } });
  cluster.decide(updateFeatures(cluster.image, request(groups), controllers));
  expect(cluster.image.features.get('group.version')).toBe(1);
  expect(updateFeatures(cluster.image, request(groups), controllers)).toEqual(validated);
});

it('refuses a level until every controller and every registered broker supports it', () => {
  const cluster = withoutGroups();
  cluster.register(7);
  const refusal = (second: typeof supportedFeatures | null, broker = supportedFeatures) => {
    const brokers = new Map([[7, { ...cluster.image.brokers.get(7)!, features: broker }]]);
    const voters = new Map([...controllers, [2, second]]);
    return updateFeatures({ ...cluster.image, brokers }, request(groups), voters).response.errorMessage;
  };
  expect(refusal(firstRelease)).toContain('Controller 2 does not support this feature');
  expect(refusal(null)).toContain('Controller 2 did not respond');
  expect(refusal(supportedFeatures, firstRelease)).toContain('Broker 7 does not support this feature');
  expect(refusal(supportedFeatures)).toBeNull();
});

it.each([
  ['transaction.version', 3, UPGRADE, 'only supports levels 0 to 2'],
  ['share.version', 1, UPGRADE, 'does not support this feature'],
  ['transaction.version', 1, UPGRADE, 'must be requested as a downgrade'],
  ['transaction.version', 3, SAFE_DOWNGRADE, 'not a downgrade'],
  ['transaction.version', -1, SAFE_DOWNGRADE, 'negative'],
  ['transaction.version', 2, 0, 'type 0 is unknown'],
  ['transaction.version', 0, SAFE_DOWNGRADE, 'unsafe downgrade'],
  ['metadata.version', 28, UNSAFE_DOWNGRADE, 'cannot be rewritten'],
  ['group.version', 1, UPGRADE, 'listed twice'],
])('refuses the whole request for %s=%i with upgrade type %i', (name, level, upgradeType, reason) => {
  const result = updateFeatures(withoutGroups().image, request(groups, { name, level, upgradeType }), controllers);
  expect(result.records).toEqual([]);
  expect(result.response.errorMessage).toContain(reason);
});
