/** Parses one HTTP/1.1 response from the bytes of a connection. Pure. */

export interface ParsedResponse {
  readonly status: number;
  /** By their names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
}

const MAX_HEAD_BYTES = 65_536;
/** The seat list of the largest hall is far smaller. */
const MAX_BODY_BYTES = 64 * 2 ** 20;

type Head = Omit<ParsedResponse, 'body'>;

/** What happens to the body of a successful response. A `stream` counts as complete after its first bytes. */
type BodyMode = 'keep' | 'discard' | 'stream';

const EMPTY = Buffer.alloc(0);

export class ResponseParser {
  #mode: BodyMode;
  readonly #discardsWithHeader: string | undefined;
  #bytes: Buffer = EMPTY;
  #head: Head | null = null;
  readonly #body: Buffer[] = [];
  #bodyBytes = 0;
  /** Of the body, or of its current chunk. Infinity if the end of the connection ends the body. */
  #missingBytes = 0;
  #isChunked = false;

  constructor(mode: BodyMode = 'keep', discardsWithHeader?: string) {
    this.#mode = mode;
    this.#discardsWithHeader = discardsWithHeader;
  }

  /** Returns the response once it is complete. Copies what it keeps of `bytes`. Throws if they are not HTTP. */
  add(bytes: Buffer): ParsedResponse | null {
    this.#bytes = this.#bytes.length === 0 ? bytes : Buffer.concat([this.#bytes, bytes]);
    const response = this.#parse();
    this.#bytes = this.#bytes.length === 0 ? EMPTY : Buffer.from(this.#bytes);
    return response;
  }

  #parse(): ParsedResponse | null {
    while (this.#head === null) if (!this.#readHead()) return null;
    for (;;) {
      this.#readBody();
      if (this.#mode === 'stream' && this.#bodyBytes > 0) return this.#response(this.#head);
      if (this.#missingBytes > 0) return null;
      if (!this.#isChunked) return this.#response(this.#head);
      // The line break after the previous chunk comes first. The last chunk is followed by trailers and an empty line.
      const end = this.#bytes.indexOf('\r\n', 1);
      if (end < 0) return this.#waitForHead(null);
      const size = Number.parseInt(this.#bytes.toString('latin1', 0, end), 16);
      if (!(size >= 0)) throw new Error('the response has a corrupt chunk');
      if (size === 0)
        return this.#bytes.includes('\r\n\r\n', end) ? this.#response(this.#head) : this.#waitForHead(null);
      this.#missingBytes = size;
      this.#bytes = this.#bytes.subarray(end + 2);
    }
  }

  /** Returns the response if the end of the connection completes it. */
  end(): ParsedResponse | null {
    return this.#head !== null && this.#missingBytes === Infinity ? this.#response(this.#head) : null;
  }

  /** Skips an interim response, such as 103. Returns false if the head is incomplete. */
  #readHead(): boolean {
    const end = this.#bytes.indexOf('\r\n\r\n');
    if (end < 0) return this.#waitForHead(false);
    const [first = '', ...lines] = this.#bytes.toString('latin1', 0, end).split('\r\n');
    const status = Number(/^HTTP\/1\.[01] (\d{3})/.exec(first)?.[1]);
    if (Number.isNaN(status)) throw new Error('the response is not HTTP');
    this.#bytes = this.#bytes.subarray(end + 4);
    if (status < 200) return true;
    const headers: Record<string, string> = {};
    for (const line of lines) {
      const colon = line.indexOf(':');
      const name = line.slice(0, colon).toLowerCase();
      const value = line.slice(colon + 1).trim();
      headers[name] = Object.hasOwn(headers, name) ? `${headers[name]}, ${value}` : value;
    }
    this.#head = { status, headers };
    if (status >= 300) this.#mode = 'keep';
    else if (this.#discardsWithHeader !== undefined && this.#discardsWithHeader in headers) this.#mode = 'discard';
    this.#isChunked = headers['transfer-encoding']?.toLowerCase().endsWith('chunked') === true;
    if (this.#isChunked || status === 204 || status === 304) return true;
    this.#missingBytes = Number(headers['content-length'] ?? Infinity);
    if (!(this.#missingBytes >= 0)) throw new Error('the response has a corrupt Content-Length');
    return true;
  }

  #readBody(): void {
    const part = this.#bytes.subarray(0, Math.min(this.#missingBytes, this.#bytes.length));
    this.#bytes = this.#bytes.subarray(part.length);
    this.#missingBytes -= part.length;
    this.#bodyBytes += part.length;
    if (this.#bodyBytes > MAX_BODY_BYTES) throw new Error('the response is too large');
    if (part.length > 0 && this.#mode === 'keep') this.#body.push(Buffer.from(part));
  }

  /** For the head of the response or of a chunk. */
  #waitForHead<Result>(result: Result): Result {
    if (this.#bytes.length > MAX_HEAD_BYTES) throw new Error('the headers of the response are too large');
    return result;
  }

  #response({ status, headers }: Head): ParsedResponse {
    return { status, headers, body: this.#body.length === 1 ? (this.#body[0] as Buffer) : Buffer.concat(this.#body) };
  }
}
