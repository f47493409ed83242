import { runSmoke } from '@seatlog/demo';
import { print } from '@seatlog/local-stack';
import { demoEvent } from '@seatlog/provisioning';
import { checkExternalServices } from '@seatlog/ticketing-stack';
import type { Variables } from './compose-project.ts';

/**
 * Runs the smoke sale on the ports that Compose publishes with these variables, and prints its result as JSON. They also
 * contain POSTGRES_PASSWORD and REDIS_PASSWORD.
 */
export async function sell(variables: Partial<Variables>, directory: string): Promise<boolean> {
  const address = (name: string, port: number): string => `localhost:${variables[`${name}_PORT`] || port}`;
  const stores = {
    databaseUrl: `postgres://seatlog:${variables['POSTGRES_PASSWORD'] ?? ''}@${address('POSTGRES', 5432)}/seatlog`,
    redisUrl: `redis://:${variables['REDIS_PASSWORD'] ?? ''}@${address('REDIS', 6379)}`,
    brokers: [address('BROKER', 9092), address('BROKER_2', 9093), address('BROKER_3', 9094)].join(','),
    paymentSimulatorUrl: `http://${address('PAYMENT_SIMULATOR', 8084)}`,
  };
  await checkExternalServices(stores);
  const endpoints = { ...stores, bookingApiUrl: `http://${address('BOOKING_API', 8080)}` };
  const summary = await runSmoke({ endpoints, eventId: demoEvent.eventId, directory, print });
  const failures = [...summary.failures];
  for (const url of [endpoints.bookingApiUrl, `http://${address('CONSOLE', 8081)}`]) {
    const response = await fetch(url, { headers: { accept: 'text/html' } });
    if (!response.ok) failures.push(`the page at ${url} has status ${response.status}`);
  }
  const ok = summary.ok && failures.length === 0;
  print(JSON.stringify({ ...summary, ok, failures }));
  return ok;
}
