/** Sends the scans of one door. A scan without a response keeps its id, so repeating it does not count as a second use. */
import { signal, type Signal } from '@preact/signals';
import type { ScanRequest, ScanResult } from '@seatlog/contracts';
import { type Failure, sendRequest } from '../../page/http.ts';
import { pauseUntilWake } from '../../page/wake.ts';
import { randomHex } from '../random.ts';

/** A green result must not stay for the next guest, also not on a phone that was locked in between. */
const ADMITTED_MS = 6000;

export type ScanState =
  | { readonly type: 'ready' | 'sending' }
  | ({ readonly type: 'decided'; readonly code: string } & ScanResult)
  | { readonly type: 'failed'; readonly code: string; readonly failure: Failure };

export class Scanner {
  readonly state: Signal<ScanState> = signal({ type: 'ready' });
  readonly #url: string;
  /** Ids of the scans whose result was not shown, by code. */
  readonly #unanswered = new Map<string, string>();
  #latest: object | null = null;

  constructor(eventUrl: string) {
    this.#url = `${eventUrl}/scans`;
  }

  async scan(code: string, gate: string): Promise<void> {
    const scanId = this.#unanswered.get(code) ?? randomHex(16);
    const body: ScanRequest = { code, scanId, gate };
    this.#unanswered.set(code, scanId);
    this.#latest = body;
    this.state.value = { type: 'sending' };
    const reply = await sendRequest<ScanResult>(this.#url, { method: 'POST', body });
    if (this.#latest !== body) return;
    if (reply.ok) this.#unanswered.delete(code);
    this.state.value = reply.ok ? { type: 'decided', code, ...reply.value } : { type: 'failed', code, failure: reply };
    const isAdmitted = reply.ok && reply.value.result === 'ADMITTED';
    if ('vibrate' in navigator) navigator.vibrate(isAdmitted ? 60 : [200, 80, 200]);
    if (!isAdmitted) return;
    void pauseUntilWake(ADMITTED_MS).then(() => {
      if (this.#latest === body) this.state.value = { type: 'ready' };
    });
  }

  /** Removes the result of the last scan. */
  clear(): void {
    this.state.value = { type: 'ready' };
  }
}
