/** Client of the booking API that often disconnects: while it sends a request, before the response, or while it arrives. */
import { connect } from 'node:net';
import { SeededRandom } from '@seatlog/runtime/testing';
import { type ApiRequest, type ApiResponse, BookingApi, type NoResponse } from '@seatlog/shop-client';

const MAX_PATIENCE_MS = 200;

export class ImpatientApi extends BookingApi {
  readonly #url: URL;
  readonly #random: SeededRandom;
  readonly #oneIn: number;

  /** Disconnects from one in `oneIn` requests. */
  constructor(url: string, connections: number, seed: number, oneIn: number) {
    super(url, connections);
    this.#oneIn = oneIn;
    this.#url = new URL(url);
    this.#random = new SeededRandom(seed);
  }

  protected override async send(request: ApiRequest): Promise<ApiResponse | NoResponse> {
    if (!this.#random.oneIn(this.#oneIn)) return super.send(request);
    await this.#sendAndLeave(toHttp(request, this.#url.host));
    return { status: null, body: {}, reason: 'the client has disconnected' };
  }

  /** Sends half of the requests completely, and the others up to a random byte. */
  async #sendAndLeave(text: string): Promise<void> {
    const length = this.#random.oneIn(2) ? text.length : this.#random.below(text.length);
    const patienceMs = this.#random.below(MAX_PATIENCE_MS);
    const socket = connect(Number(this.#url.port), this.#url.hostname);
    const closed = new Promise((resolve) => socket.on('close', resolve));
    // The API may be down.
    socket.on('error', () => undefined);
    socket.on('connect', () => socket.write(text.slice(0, length)));
    socket.resume();
    setTimeout(() => socket.destroy(), patienceMs);
    await closed;
  }
}

function toHttp({ method, path, headers = {}, body = '' }: ApiRequest, host: string): string {
  const all = Object.entries({ host, ...headers, 'content-length': String(Buffer.byteLength(body)) });
  return `${method} ${path} HTTP/1.1\r\n${all.map(([name, value]) => `${name}: ${value}\r\n`).join('')}\r\n${body}`;
}
