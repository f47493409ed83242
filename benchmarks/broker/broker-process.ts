import { type Child, startChild } from '../runner/child.ts';

const MAIN = `${import.meta.dirname}/../../apps/broker/src/main.ts`;

/** Starts a broker on free ports. `directory` contains its log directory. */
export function startBrokerProcess(directory: string): Promise<Child> {
  const all = {
    listeners: 'PLAINTEXT://127.0.0.1:0',
    'log.dir': `${directory}/log`,
    'message.max.bytes': '4194304',
    'log.segment.delete.delay.ms': '0',
    'seatlog.log.level': 'info',
  };
  const overrides = Object.entries(all).flatMap(([name, value]) => ['--override', `${name}=${value}`]);
  return startChild(['--no-memory-reducer', MAIN, ...overrides], ({ listeners }) => {
    const [listener] = Array.isArray(listeners) ? listeners : [];
    return typeof listener === 'string' ? Number(listener.split(':').at(-1)) : null;
  });
}
