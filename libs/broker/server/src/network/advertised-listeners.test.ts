import { describe, expect, it } from 'vitest';
import { advertisedListeners } from './advertised-listeners.ts';
import { loadConfig } from '../config/load.ts';
import { nodeRoles } from '../config/node-roles.ts';

const valuesOf = (overrides: Record<string, string>) =>
  loadConfig({ overrides: new Map(Object.entries(overrides)) }).config.values;

describe('advertisedListeners', () => {
  it('returns the host of the listener, or of this machine if it listens on all interfaces, with the bound port', async () => {
    const values = valuesOf({
      listeners: 'PLAINTEXT://:0,LOCAL://127.0.0.1:0',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,LOCAL:PLAINTEXT',
    });
    const bound = [
      { name: 'PLAINTEXT', host: '::', port: 5001 },
      { name: 'LOCAL', host: '127.0.0.1', port: 5002 },
    ];
    expect(await advertisedListeners(values, bound, async () => 'here')).toEqual([
      { name: 'PLAINTEXT', host: 'here', port: 5001 },
      { name: 'LOCAL', host: '127.0.0.1', port: 5002 },
    ]);
  });

  it('returns the configured address, with the bound port if its port is 0', async () => {
    const values = valuesOf({
      listeners: 'PLAINTEXT://0.0.0.0:9092',
      'advertised.listeners': 'PLAINTEXT://broker.example:19092',
    });
    const bound = [{ name: 'PLAINTEXT', host: '0.0.0.0', port: 9092 }];
    const failingLookup = () => Promise.reject(new Error('the hostname must not be looked up'));
    expect(await advertisedListeners(values, bound, failingLookup)).toEqual([
      { name: 'PLAINTEXT', host: 'broker.example', port: 19_092 },
    ]);
  });
});

it('omits controller listeners', () => {
  const values = valuesOf({
    listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    'controller.listener.names': 'CONTROLLER',
  });
  expect(nodeRoles(values).clientListeners.map(({ name }) => name)).toEqual(['PLAINTEXT']);
});
