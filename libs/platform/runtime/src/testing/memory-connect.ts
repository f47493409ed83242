import type { ByteStream, ConnectAddress, ConnectingReceiver } from '../network.ts';
import type { Turns } from '../turns.ts';
import type { MemoryNetwork } from './memory-network.ts';

/** Implements `Network.connect` on top of `MemoryNetwork.open`. The stream cannot be paused. */
export function connectInMemory(
  network: MemoryNetwork,
  turns: Turns,
  { host, port }: ConnectAddress,
  receiver: ConnectingReceiver,
): ByteStream {
  let memory: Uint8Array = new Uint8Array(0);
  let isConnected = false;
  let isDestroyed = false;
  const link = network.open(host, port, {
    connected: () => {
      isConnected = true;
      receiver.connected();
    },
    target: () => {
      memory = receiver.memory();
      return memory;
    },
    received: (length) => {
      if (!isDestroyed) receiver.received(memory, length);
    },
    drained: () => {},
    closed: (reason) => {
      if (isDestroyed) return;
      if (isConnected) receiver.ended();
      else receiver.refused(reason?.message ?? 'the connection was closed', 'ECONNREFUSED');
    },
  });
  return {
    resume: () => {},
    pause: () => {},
    write: (parts, _bytes, written) => {
      if (isDestroyed) return;
      // `written` follows after one turn, because `link.write` copies the bytes.
      link.write(parts);
      turns.defer(() => {
        if (!isDestroyed) written();
      });
    },
    destroy: () => {
      isDestroyed = true;
      link.destroy();
    },
  };
}
