import { expect, it } from 'vitest';
import { BrokerStates } from './broker-states.ts';

it('calls a broker that shuts down stopping, and a killed one down', () => {
  const brokers = new BrokerStates();
  brokers.processes = [{ name: 'broker-3', pid: 7, state: 'stopping' }];
  brokers.seen(3, 'localhost:9094', { state: 'stopping' } as never, 0);
  expect(brokers.view(3, 0).status).toBe('stopping');
  brokers.lost(3);
  expect(brokers.view(3, 0).status).toBe('down');
});
