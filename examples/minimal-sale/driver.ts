/** Connects the buyers of `seatlog load` to this sale. Like real ones, each opens a connection of their own. */
import { type IncomingMessage, request, type RequestOptions } from 'node:http';
import { json } from 'node:stream/consumers';

async function send(url: string, options: RequestOptions, body?: string): Promise<Record<string, string> | null> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const sent = request(url, { ...options, agent: false }, resolve);
    sent.on('error', (cause) => reject(new Error('no response', { cause }))).end(body);
  });
  const { statusCode = 0 } = response;
  const result = (await json(response)) as Record<string, string>;
  if (statusCode === 409) return null;
  if (statusCode < 300) return result;
  throw new Error(`status ${statusCode}: ${result['error']}`);
}

export default {
  async order({ url, seat, key, signal }: { url: string; seat: number; key: string; signal: AbortSignal }) {
    const name = `${'ABCDEFGHIJ'.charAt(seat / 100_000)}${seat % 100_000}`;
    const options = { method: 'POST', headers: { 'idempotency-key': key }, signal };
    const receipt = await send(`${url}/orders`, options, JSON.stringify({ seat: name, card: 'tok_ok' }));
    return receipt && receipt['orderId'];
  },
  async status({ url, id, signal }: { url: string; id: string; signal: AbortSignal }) {
    return (await send(`${url}/orders/${id}`, { signal }))?.['status'];
  },
};
