/**
 * Receives the data of an accepted socket into our own memory instead of a new buffer per 'data' event: twice the
 * throughput for half the CPU time.
 *
 * Node has no documented way to do this for accepted sockets. Therefore the handle of the socket that `net.Server`
 * created moves to a new socket with `onread`. The server needs `pauseOnConnect`, so that nothing is read before the
 * handle has moved.
 */
import { Socket, type SocketConstructorOpts } from 'node:net';
import type { ByteReceiver } from '@seatlog/runtime';

interface SocketWithHandle {
  readonly _handle?: { readonly fd?: number } | null;
}

/** Returns the socket to use from now on. It starts to read when it is resumed. */
export function receiveInto(accepted: Socket, receiver: ByteReceiver): Socket {
  const options = {
    handle: (accepted as SocketWithHandle)._handle,
    onread: {
      buffer: () => receiver.memory(),
      callback: (length: number, memory: Uint8Array) => {
        receiver.received(memory, length);
        return true;
      },
    },
  };
  // Node accepts the handle of another socket here, but its types do not include this option.
  return new Socket(options as unknown as SocketConstructorOpts);
}

/** Returns nothing for a closed socket, and for one with TLS, because a direct write would bypass the encryption. */
export function descriptorOf(socket: Socket): number | undefined {
  const descriptor = (socket as SocketWithHandle)._handle?.fd ?? -1;
  return descriptor < 0 || socket.destroyed || 'encrypted' in socket ? undefined : descriptor;
}
