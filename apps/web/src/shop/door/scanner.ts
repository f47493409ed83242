/**
 * Sends the scans of one door. The server admits a repeated scan id again, so an id is repeated only for a scan whose
 * failure is still on the screen. Every other scan is a new use of its ticket.
 */
import { signal, type Signal } from '@preact/signals';
import type { ScanRequest, ScanResult } from '@seatlog/contracts';
import { type Failure, sendRequest } from '../../page/http.ts';
import { pauseUntilWake } from '../../page/wake.ts';
import { randomHex } from '../random.ts';

/** A green result must not stay for the next guest, also not on a phone that was locked in between. */
const ADMITTED_MS = 6000;
/** A code that is scanned again this soon after its failure belongs to the guest who is still at the door. */
const RESCAN_MS = 30_000;

export type Scan = { readonly request: ScanRequest } & (
  | { readonly type: 'sending' }
  | ({ readonly type: 'decided' } & ScanResult)
  | { readonly type: 'failed'; readonly failure: Failure; readonly failedAt: number }
);

export class Scanner {
  /** The latest scan, after those that were in flight when it began. Each has its own result, so none hides a refusal. */
  readonly scans: Signal<readonly Scan[]> = signal([]);
  readonly #url: string;

  constructor(eventUrl: string) {
    this.#url = `${eventUrl}/scans`;
  }

  scan(code: string, gate: string): Promise<void> {
    const failed = this.scans.value.find(
      (scan) => scan.type === 'failed' && scan.request.code === code && Date.now() - scan.failedAt < RESCAN_MS,
    );
    if (failed !== undefined) return this.retry(failed);
    const sending: Scan = { type: 'sending', request: { code, scanId: randomHex(16), gate } };
    this.clear();
    this.scans.value = [...this.scans.value, sending];
    return this.#send(sending);
  }

  /** Repeats a failed scan, unless it has left the screen. */
  async retry(failed: Scan): Promise<void> {
    if (!this.scans.value.includes(failed)) return;
    const sending: Scan = { type: 'sending', request: failed.request };
    this.#replace(failed, sending);
    await this.#send(sending);
  }

  isSending(code: string): boolean {
    return this.scans.value.some(({ type, request }) => type === 'sending' && request.code === code);
  }

  /** Removes the results. Scans in flight will still show theirs. */
  clear(): void {
    this.scans.value = this.scans.value.filter(({ type }) => type === 'sending');
  }

  async #send(sending: Scan): Promise<void> {
    const { request } = sending;
    const reply = await sendRequest<ScanResult>(this.#url, { method: 'POST', body: request });
    const ended: Scan = reply.ok
      ? { type: 'decided', request, ...reply.value }
      : { type: 'failed', request, failure: reply, failedAt: Date.now() };
    this.#replace(sending, ended);
    const isAdmitted = reply.ok && reply.value.result === 'ADMITTED';
    if ('vibrate' in navigator) navigator.vibrate(isAdmitted ? 60 : [200, 80, 200]);
    if (isAdmitted) void pauseUntilWake(ADMITTED_MS).then(() => this.#replace(ended));
  }

  #replace(old: Scan, ...next: readonly Scan[]): void {
    this.scans.value = this.scans.value.flatMap((scan) => (scan === old ? next : scan));
  }
}
