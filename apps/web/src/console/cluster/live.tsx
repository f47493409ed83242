/** Parts that the live views of the cluster share. */
import type { ClusterView } from '@seatlog/view-contracts';
import { useLocation } from 'preact-iso/router';
import { useEffect, useState } from 'preact/hooks';
import { Loading, Page } from '../page.tsx';
import { formatNumber } from '../../page/formats.ts';
import { consoleClock, isStreamConnected } from '../../stream/use-subject.ts';

const DISCONNECTED = 'The console does not respond. Reconnecting…';

/** Replaces a page until its subject has arrived. */
export function Waiting({ error }: { readonly error: string | null }) {
  const reason = isStreamConnected.value ? error : DISCONNECTED;
  return reason === null ? (
    <Loading />
  ) : (
    <Page title="Not available" heading="This page can't be shown" lead={reason} />
  );
}

export function StaleNotice({ error }: { readonly error: string | null }) {
  const reason = isStreamConnected.value ? error : DISCONNECTED;
  return reason === null ? null : (
    <p class="message" role="status">
      <b>Some values are not current.</b> {reason}
    </p>
  );
}

export function ControllerNotice({ controller }: Pick<ClusterView, 'controller'>) {
  return controller !== 'none' ? null : (
    <p class="message alarm" role="status">
      <b>There is no active controller.</b> Leaders still accept sends and reads, but no leader is elected and no
      in-sync set changes until a majority of the controllers is running.
    </p>
  );
}

/**
 * Returns the values to show, a button that freezes them, and whether they are frozen. A pause ends when the path changes,
 * or the `subject` that the query has chosen, because the frozen values would then stand under another address.
 */
export function usePause<T extends object>(live: T, subject: string | number = '') {
  const address = `${useLocation().path} ${subject}`;
  const [paused, setPaused] = useState<{ readonly address: string; readonly values: T } | null>(null);
  useEffect(() => setPaused((latest) => (latest?.address === address ? latest : null)), [address]);
  const frozen = paused?.address === address ? paused.values : null;
  const button = (
    <button
      type="button"
      class="button small"
      onClick={() => setPaused(frozen === null ? { address, values: live } : null)}
    >
      {frozen === null ? 'Pause view' : 'Resume view'}
    </button>
  );
  return [frozen ?? live, button, frozen !== null] as const;
}

/** Returns the console's time, and renders the component at this interval. */
export function useNow(intervalMs: number): number {
  const [, setTicks] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setTicks((ticks) => ticks + 1), intervalMs);
    return () => clearInterval(timer);
  }, [intervalMs]);
  return consoleClock.now();
}

/** A number that is quiet if it is zero. */
export function Figure({ value }: { readonly value: number }) {
  return value === 0 ? <span class="quiet">0</span> : <b>{formatNumber(Math.round(value * 10) / 10)}</b>;
}
