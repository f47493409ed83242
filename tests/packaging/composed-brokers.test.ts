/**
 * Runs the brokers of docker-compose.yml as local processes. Only the addresses and folders in their environment are
 * replaced. The brokers must form one cluster, on the internal and on the external listener.
 */
import { createClient } from '@seatlog/kafka-client';
import { repositoryRoot } from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { builtServicesOf, readCompose, readText } from '../repository/compose-file.ts';
import { Dockerfile } from '../repository/dockerfile.ts';
import { LocalCompose } from './local-compose.ts';

const names = ['broker-1', 'broker-2', 'broker-3'] as const;
const containerPorts = { internal: 19_092, external: 9_092 } as const;

const folder = folderOfSuite();
let project: LocalCompose;

beforeAll(async () => {
  const compose = readCompose('docker-compose.yml');
  const { dockerfile = '', target = '' } = new Map(builtServicesOf(compose)).get(names[0])?.build ?? {};
  const command = new Dockerfile(readText(dockerfile)).defaultCommand(target);
  const image = { workingDirectory: repositoryRoot, command, environment: {} };
  project = await LocalCompose.create(compose, { folder, imageOf: () => image });
  await project.up(names);
}, 240_000);

afterAll(() => project.down());

describe('the brokers of docker-compose.yml', () => {
  it.each(['internal', 'external'] as const)('form one cluster on the %s listener', async (listener) => {
    const bootstrap = `127.0.0.1:${project.portOf('broker-2', containerPorts[listener])}`;
    await using client = createClient({ brokers: bootstrap, clientId: 'composed-brokers-test' });
    // A broker may need a moment to learn about the others.
    const advertisedPorts = async () => (await client.admin().describeCluster()).brokers.map(({ port }) => port);
    await expect.poll(advertisedPorts).toEqual(names.map((name) => project.portOf(name, containerPorts[listener])));

    const [topic] = await client.admin().createTopics([{ name: listener, partitions: 3 }]);
    expect(topic).toMatchObject({ replicationFactor: 3 });
    const { offset } = await client.producer().send({ topic: listener, key: 'seat', value: 'taken' });
    expect(offset).toBe(0);
    const partitions = async () => (await client.admin().describeTopics([listener]))[0]?.partitions ?? [];
    await expect.poll(async () => (await partitions()).map(({ replicas }) => replicas.length)).toEqual([3, 3, 3]);
  });

  it('shut down cleanly on SIGTERM', async () => {
    expect(await project.down()).toEqual(Object.fromEntries(names.map((name) => [name, { code: 0, signal: null }])));
  });
});
