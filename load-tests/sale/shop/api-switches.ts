/** Changes the settings of a running booking API, and remembers its acks. */
import type { ApiSwitches } from '@seatlog/contracts';
import type { StackEndpoints } from '@seatlog/ticketing-stack';
import type { Acks } from '@seatlog/view-contracts';

const WEAKEST_FIRST: readonly Acks[] = ['0', '1', 'all'];

interface Switch {
  readonly acks: Acks;
  /** The booking API switched at some moment between these times. */
  readonly from: number;
  readonly to: number;
}

/** The acks of the booking API over time, so that a loss names those of its order, and not the current ones (L13). */
export class AcksHistory {
  readonly #switches: Switch[] = [];

  record(acks: Acks, from: number, to: number): void {
    if (this.#switches.at(-1)?.acks !== acks) this.#switches.push({ acks, from, to });
  }

  /** Returns the values that can have applied between two times, the weakest first. */
  between(from: number, to: number): readonly Acks[] {
    const applied = this.#switches.filter(
      (one, index) => (index === 0 || one.from <= to) && (this.#switches[index + 1]?.to ?? Infinity) >= from,
    );
    return WEAKEST_FIRST.filter((acks) => applied.some((one) => one.acks === acks));
  }
}

/** Returns all switches. */
export async function setSwitches(
  { bookingApiUrl, operatorSecret }: Pick<StackEndpoints, 'bookingApiUrl' | 'operatorSecret'>,
  switches: ApiSwitches,
  signal: AbortSignal | null = null,
): Promise<ApiSwitches> {
  const headers = { authorization: `Bearer ${operatorSecret}`, 'content-type': 'application/json' };
  const request = { method: 'PATCH', body: JSON.stringify(switches), headers, signal };
  const response = await fetch(`${bookingApiUrl}/lab/switches`, request);
  if (!response.ok) throw new Error(`The booking API refused the settings: ${await response.text()}`);
  return (await response.json()) as ApiSwitches;
}
