/**
 * Kafka client with minimal overhead. It sends prepared requests and only counts the bytes of the responses. It can also
 * encode requests and decode their responses, but not at the same time.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { type Api, decodeResponse, encodeRequest } from '@seatlog/kafka-protocol';

const SIZE_BYTES = 4;

export class RawClient {
  readonly #socket: Socket;
  readonly #requests: PromiseWithResolvers<Uint8Array>[] = [];
  #buffered: Buffer = Buffer.alloc(0);
  #receive: (bytes: Uint8Array) => void = () => {};
  #onClose: () => void = () => {};

  private constructor(port: number) {
    const callback = (length: number, buffer: Uint8Array): boolean => {
      this.#receive(buffer.subarray(0, length));
      return true;
    };
    const onread = { buffer: Buffer.allocUnsafeSlow(256 * 1024), callback };
    this.#socket = connect({ port, host: '127.0.0.1', noDelay: true, onread });
    this.#socket.on('error', () => {}).on('close', () => this.#onClose());
  }

  static async open(port: number): Promise<RawClient> {
    const client = new RawClient(port);
    await once(client.#socket, 'connect');
    return client;
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Several requests can be in flight. */
  async request<Response, RequestIn>(
    api: Api<unknown, Response, RequestIn, never>,
    version: number,
    body: RequestIn,
  ): Promise<Response> {
    if (this.#socket.destroyed) throw new Error(`connection closed before a ${api.name} request`);
    this.#socket.cork();
    for (const chunk of encodeRequest(api, version, 1, 'benchmark', body)) this.#socket.write(chunk);
    this.#socket.uncork();
    const response = Promise.withResolvers<Uint8Array>();
    this.#requests.push(response);
    this.#receive = (bytes) => this.#receiveResponses(bytes);
    this.#onClose = () => {
      for (const { reject } of this.#requests.splice(0))
        reject(new Error(`connection closed during a ${api.name} request`));
    };
    return decodeResponse(api, version, await response.promise).body;
  }

  #receiveResponses(bytes: Uint8Array): void {
    this.#buffered = Buffer.concat([this.#buffered, bytes]);
    while (this.#buffered.length >= SIZE_BYTES) {
      const end = SIZE_BYTES + this.#buffered.readInt32BE(0);
      if (this.#buffered.length < end) return;
      this.#requests.shift()?.resolve(this.#buffered.subarray(SIZE_BYTES, end));
      this.#buffered = this.#buffered.subarray(end);
    }
  }

  /**
   * Writes `count` pieces, cycling through `pieces`, with at most `window` in flight. Waits until it has received
   * `responseBytes` for each.
   */
  pipeline(
    pieces: readonly Uint8Array[],
    responseBytes: readonly number[],
    count: number,
    window: number,
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      let sent = 0;
      let responded = 0;
      let received = 0;
      const send = (): void => {
        this.#socket.cork();
        while (sent < count && sent - responded < window) {
          const piece = pieces[sent % pieces.length];
          if (piece !== undefined) this.#socket.write(piece);
          sent += 1;
        }
        this.#socket.uncork();
      };
      this.#onClose = () => reject(new Error('connection closed while requests were in flight'));
      this.#receive = (bytes) => {
        received += bytes.length;
        let expected = responseBytes[responded % responseBytes.length] ?? 0;
        while (responded < sent && received >= expected) {
          received -= expected;
          responded += 1;
          expected = responseBytes[responded % responseBytes.length] ?? 0;
        }
        if (responded === count) resolve();
        else send();
      };
      send();
    });
  }
}
