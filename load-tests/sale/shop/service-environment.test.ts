import { expect, it } from 'vitest';
import { serviceEnvironment } from './service-environment.ts';

const shell = {
  STRIPE_SECRET_KEY: 'sk_live_1',
  STRIPE_API_BASE: 'https://stripe.example',
  BILLING: '{"key":"rk_live_2"}',
  TASK: 'task_test_3',
};
const endpoints = { brokers: 'b', databaseUrl: 'postgres://d', redisUrl: 'r' };
const ofServers = { TASK: 'task_test_3', BROKERS: 'b', DATABASE_URL: 'postgresql://d', REDIS_URL: 'r' };

it('L27 gives a service no key of Stripe from the shell, under any name', () => {
  expect(serviceEnvironment(shell, endpoints)).toEqual(ofServers);
  expect(serviceEnvironment(shell, { ...endpoints, paymentSimulatorUrl: 'http://127.0.0.1:1' })).toEqual({
    ...ofServers,
    STRIPE_API_BASE: 'http://127.0.0.1:1',
    STRIPE_SECRET_KEY: 'sk_test_simulator',
  });
});
