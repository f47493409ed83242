/**
 * During an overload, picks the orders of programs out of the new connections, so that they can wait and be refused without
 * the HTTP server.
 *
 * This file does not interpret HTTP. It only recognises a connection whose first bytes are exactly one order. All other
 * connections go to the server unchanged, and their requests wait in the same line.
 */
import type { BareConnection } from '../http/bare-connection.ts';

/** A read that finds nothing is costly, so the client gets this long to send its request. */
const READ_DELAY_MS = 20;
/** A connection that is silent for longer goes to the HTTP server, which has the timeouts. */
const MAX_READS = 5;
const END_OF_HEAD = '\r\n\r\n';
const ORDER = /^POST \/events\/[^/ ]+\/reservations /;
const COOKIE = /^cookie:/im;
const CONTENT_LENGTH = /^content-length: (\d+)$/im;
const IDEMPOTENCY_KEY = /^idempotency-key: (.*)$/im;

/** `onOrder` must serve or close the connection. */
export function pickOrder(connection: BareConnection, onOrder: (connection: BareConnection) => void): void {
  let reads = 0;
  const timer = setTimeout(() => {
    if (!connection.read()) connection.close();
    else if (connection.received === '' && ++reads < MAX_READS) timer.refresh();
    else if (isOneOrder(connection.received)) onOrder(connection);
    else connection.serve();
  }, READ_DELAY_MS);
}

export function keyOf(order: BareConnection): string | undefined {
  return IDEMPOTENCY_KEY.exec(order.received)?.[1];
}

/** An order must be complete, because the kernel resets a closed connection that gets more bytes, and the refusal is lost. */
function isOneOrder(text: string): boolean {
  const headLength = text.indexOf(END_OF_HEAD);
  if (headLength < 0 || !ORDER.test(text) || COOKIE.test(text)) return false;
  const bodyLength = Number(CONTENT_LENGTH.exec(text.slice(0, headLength))?.[1]);
  return text.length === headLength + END_OF_HEAD.length + bodyLength;
}
