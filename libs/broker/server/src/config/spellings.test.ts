import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { describe, expect, it } from 'vitest';
import { readConfigFile } from './config-file.ts';
import { settingsFromEnvironment } from './environment.ts';
import { loadConfig } from './load.ts';
import { checkTopicConfig, topicConfigOf } from './topic-config.ts';

const fromVariables = (variables: Record<string, string>) =>
  loadConfig({ environment: settingsFromEnvironment(variables) });

function fromFile(content: string | Uint8Array) {
  const folder = folderOfTest();
  writeFileSync(join(folder, 'server.properties'), content);
  return loadConfig({ file: readConfigFile(join(folder, 'server.properties')) });
}

describe('a private key', () => {
  const key = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs8', format: 'pem' });
  const lines = key.trim().split('\n').slice(1, -1);
  const messagesOf = (content: string) => {
    try {
      return fromFile(content).warnings.join('\n');
    } catch (error) {
      return String(error);
    }
  };

  it.each([
    ['without backslashes', `node.id=1\nssl.keystore.key=${key}`, `${lines.length + 1} lines have no known name`],
    ['as a path, without its first line', `ssl.keystore.location=${lines.join('\n')}`, 'has a private key'],
    ['as the whole file', lines.join('\n'), 'has no config of a broker'],
    ['as a path', `ssl.keystore.location=${key.trim().replaceAll('\n', '\\n\\\n')}`, 'has a private key'],
  ])('is not repeated if it is pasted %s', (_, content, expected) => {
    const messages = messagesOf(content);
    expect(messages).toContain(expected);
    expect(lines.filter((line) => line.length > 20 && messages.includes(line.slice(0, 20)))).toEqual([]);
  });
});

describe('variables', () => {
  it("are read with spaces, quotes and other spellings, and described in Kafka's", () => {
    const { config } = fromVariables({
      KAFKA_NUM_PARTITIONS: ' 4\r',
      KAFKA_LOG_DIRS: '"/data"\r',
      KAFKA_LISTENERS: '"CLIENT-1://:9092"',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'CLIENT-1: PLAINTEXT',
      KAFKA_PROCESS_ROLES: 'Broker, controller',
      KAFKA_DELETE_TOPIC_ENABLE: 'no',
      KAFKA_LOG_SEGMENT_BYTES: '1_000_000',
    });
    expect(config.values).toMatchObject({ 'num.partitions': 4, 'log.dirs': '/data', listeners: ['CLIENT-1://:9092'] });
    expect(
      ['process.roles', 'delete.topic.enable', 'log.segment.bytes'].map((name) => config.configured(name)),
    ).toEqual(['broker,controller', 'false', '1000000']);
  });

  it('leave a config without a default unset if they are empty', () => {
    const { config } = fromVariables({ KAFKA_LOG_RETENTION_MS: '', KAFKA_LOG_RETENTION_HOURS: '1' });
    expect(topicConfigOf(config, new Map())['retention.ms']).toBe(3_600_000);
  });

  it("include KAFKA_BROKER_ID and those of Bitnami's image", () => {
    const { config, warnings } = fromVariables({
      KAFKA_BROKER_ID: '2',
      KAFKA_KRAFT_CLUSTER_ID: 'wlRg8jBZQhqo0Y-qbWmJZA',
      KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,EXTERNAL://:9094',
      KAFKA_CFG_ADVERTISED_LISTENERS: 'PLAINTEXT://:9092,EXTERNAL://localhost:9094',
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'EXTERNAL:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    });
    expect(config.values).toMatchObject({ 'node.id': 2, 'cluster.id': 'wlRg8jBZQhqo0Y-qbWmJZA' });
    expect(config.values.listeners).toContain('EXTERNAL://:9094');
    expect(warnings).toEqual([]);
  });

  it.each([
    [{ KAFKA_BROKER_ID: '2', KAFKA_NODE_ID: '1' }, 'is 2, but node.id is 1'],
    [{ KAFKA_NODE_ID: '1', KAFKA_CFG_NODE_ID: '2' }, 'KAFKA_NODE_ID and KAFKA_CFG_NODE_ID differ'],
    [{ KAFKA_LOG_RETENTION_MS: '60.000' }, 'ambiguous'],
  ])('%j are refused', (variables, message) => {
    expect(() => fromVariables(variables)).toThrow(message);
  });
});

describe('files', () => {
  it.each([
    ['node.id=2\nListeners=SSL://:9092', 'write listeners'],
    ['', 'sets no config'],
    ['KAFKA_NODE_ID=2', 'write node.id'],
    ['services:\n  image: kafka', 'server.properties'],
    ['bootstrap.servers=localhost:9092', 'has no config of a broker'],
  ])('do not start a node on defaults: %j', (content, message) => {
    expect(() => fromFile(content)).toThrow(message);
  });

  const node = (roles: string, listeners: string, servers: string) =>
    fromFile(`node.id=2
      process.roles=${roles}
      listeners=${listeners}
      controller.listener.names=CONTROLLER
      controller.quorum.bootstrap.servers=${servers}`);

  it('with this node as the only bootstrap server make it the only voter', () => {
    const { config, warnings } = node('controller', 'CONTROLLER://:9093', 'localhost:9093');
    expect([config.values['controller.quorum.voters'], warnings]).toEqual([['2@localhost:9093'], []]);
  });

  it.each([
    ['broker', 'PLAINTEXT://:9092', 'localhost:9093'],
    ['broker,controller', 'PLAINTEXT://:9092,CONTROLLER://:9093', 'host-1:9093'],
    ['broker,controller', 'PLAINTEXT://:9092,CONTROLLER://:9093', 'localhost:9093,localhost:9095,localhost:9097'],
  ])('with other bootstrap servers do not start a cluster of their own (%#)', (roles, listeners, servers) => {
    expect(() => node(roles, listeners, servers)).toThrow('set controller.quorum.voters=<node.id>@');
  });
});

it("topic configs are trimmed, and have only Kafka's spellings", () => {
  const problem = (name: string, text: string) => checkTopicConfig(new Map([[name, text]]))?.message ?? null;
  expect([problem('retention.ms', ' 1000\r'), problem('cleanup.policy', ' compact, delete')]).toEqual([null, null]);
  expect(problem('retention.ms', '1,000')).toContain('ambiguous');
  expect(problem('retention.ms', '1e3')).toContain('not a whole number');
  expect(problem('cleanup.policy', 'Compact')).toContain('not one of');
});
