import { describe, expect, it } from 'vitest';
import { apis } from '@seatlog/kafka-protocol';
import { CLUSTER_ID } from '../controller/testing/memory-quorum.ts';
import { MemoryBroker } from '../metadata/testing/memory-broker.ts';
import { describeCluster } from './60-describe-cluster.ts';

describe('DescribeCluster', () => {
  it.each([0, 1])('version %i returns the cluster, the controller and the live brokers of the listener', (version) => {
    const broker = new MemoryBroker();
    broker.startBroker(2, { rack: 'r2' });
    broker.startBroker(3);
    broker.fenceBroker(3);
    const client = broker.client(apis.describeCluster, describeCluster);
    expect(client.call(version, { includeClusterAuthorizedOperations: false }, 'DOCKER')).toMatchObject({
      errorCode: 0,
      clusterId: CLUSTER_ID,
      controllerId: 1,
      brokers: [
        { brokerId: 1, host: 'docker-1', port: 9101, rack: null },
        { brokerId: 2, host: 'docker-2', port: 9102, rack: 'r2' },
      ],
      clusterAuthorizedOperations: -2147483648,
    });
  });
});
