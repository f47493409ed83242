import { nodeNetwork } from '@seatlog/broker-server/embedded';
import type { Network } from '@seatlog/runtime';
import type { MemoryNetwork } from '@seatlog/runtime/testing';
import { MEMORY_DOMAIN } from './broker-settings.ts';

/** Listens in memory and on a socket with the same port, so that one advertised address serves both. Brokers connect in memory. */
export function withSockets(memory: MemoryNetwork): Network {
  return {
    hostname: () => nodeNetwork.hostname(),
    connect: (address, receiver) => memory.connect(address, receiver),
    listen: async (address, events) => {
      if (address.host.endsWith(MEMORY_DOMAIN)) return memory.listen(address, events);
      const socket = await nodeNetwork.listen(address, events);
      const inMemory = await memory.listen({ ...address, port: socket.port }, events);
      return {
        host: socket.host,
        port: socket.port,
        close: () => {
          socket.close();
          inMemory.close();
        },
      };
    },
  };
}
