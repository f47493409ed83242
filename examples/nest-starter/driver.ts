/** Connects the buyers of `npm run study` to the API. */
import type { Driver, OrderStatus } from 'seatlog';

/** Turns the number of a seat into a name that the API takes, such as AA1. */
function nameOf(seat: number): string {
  const row = Math.floor(seat / 9999);
  return `${String.fromCharCode(65 + Math.floor(row / 26), 65 + (row % 26))}${(seat % 9999) + 1}`;
}

async function bodyOf(response: Response): Promise<{ id: string; status: OrderStatus }> {
  if (!response.ok) {
    const error = new Error(`status ${response.status}: ${await response.text()}`);
    throw Object.assign(error, { retryAfter: response.headers.get('retry-after') });
  }
  return (await response.json()) as { id: string; status: OrderStatus };
}

export default {
  async order({ url, seats, buyer, card, key, signal }) {
    const response = await fetch(`${url}/orders`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': key },
      body: JSON.stringify({ seats: seats.map(nameOf), buyer: `${buyer}@example.org`, card }),
      signal,
    });
    if (response.status === 402) return { declined: true };
    return response.status === 409 ? null : (await bodyOf(response)).id;
  },
  async status({ url, id, signal }) {
    return (await bodyOf(await fetch(`${url}/orders/${id}`, { signal }))).status;
  },
  price: (seats) => 2500 * seats.length,
} satisfies Driver;
