/**
 * A parent process that tests can end in every way: `node parent.ts <ending> <dataDirectory> <childType>`. It prints the pids
 * of its children as one line of JSON. Then it exits in the requested way, or waits for a signal.
 */
import { StackProcess, type ManagedProcess } from '../managed-process.ts';
import { startPostgres } from '../postgres/start-postgres.ts';
import { startRedis } from '../redis/start-redis.ts';
import { startBroker } from '../start-broker.ts';
import { startSleeper } from './sleeper.ts';

const [ending = '', dataDirectory = '', childType = ''] = process.argv.slice(2);

async function startChildren(): Promise<readonly ManagedProcess[]> {
  switch (childType) {
    case 'servers': {
      const starting = [
        startPostgres({ dataDirectory, durable: false }),
        startRedis({ dataDirectory, durable: false }),
      ];
      return (await Promise.all(starting)).map((server) => server.process);
    }
    case 'broker':
      return [(await startBroker({ dataDirectory })).process];
    default:
      return Promise.all([
        startSleeper(dataDirectory),
        startSleeper(dataDirectory, { ignoresSigterm: childType === 'ignores-sigterm', name: 'other' }),
      ]);
  }
}

const children = await startChildren();
process.stdout.write(`${JSON.stringify(children.map((child) => child.pid))}\n`);

switch (ending) {
  case 'end':
    // The children must not keep this process alive.
    for (const child of children) if (child instanceof StackProcess) child.unref();
    break;
  case 'exit':
    process.exitCode = 3;
    setImmediate(() => process.exit());
    break;
  case 'throw':
    setImmediate(() => {
      throw new Error('thrown on purpose');
    });
    break;
  default:
    setInterval(() => undefined, 1_000);
}
