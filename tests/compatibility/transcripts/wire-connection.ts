/** Sends raw bytes and returns the frames that the broker sends. Does not retry or negotiate versions. */
import { EventEmitter, on, once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { FrameSplitter } from '@seatlog/kafka-protocol';
import { abortable } from '@seatlog/runtime';

const RESPONSE_TIMEOUT_MS = 60_000;

export class WireConnection {
  readonly #socket: Socket;
  readonly #frames: AsyncIterator<Uint8Array[], undefined>;

  private constructor(socket: Socket) {
    this.#socket = socket;
    const received = new EventEmitter();
    this.#frames = on(received, 'frame', { close: ['close'] });
    const splitter = new FrameSplitter((frame) => void received.emit('frame', Uint8Array.from(frame)));
    socket.on('data', (bytes: Buffer) => splitter.receive(bytes));
    // An error also closes the socket.
    socket.on('error', () => {}).on('close', () => received.emit('close'));
  }

  static async open(address: string): Promise<WireConnection> {
    const [host = '', port = ''] = address.split(':');
    const socket = connect({ host, port: Number(port), noDelay: true });
    await once(socket, 'connect');
    return new WireConnection(socket);
  }

  send(pieces: readonly Uint8Array[]): void {
    this.#socket.write(Buffer.concat(pieces));
  }

  /** Returns the next frame without its size, or null if the broker has closed the connection. */
  async next(): Promise<Uint8Array | null> {
    const { value } = await abortable(this.#frames.next(), AbortSignal.timeout(RESPONSE_TIMEOUT_MS));
    return value?.[0] ?? null;
  }

  close(): void {
    this.#socket.destroy();
  }
}
