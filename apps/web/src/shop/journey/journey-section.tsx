import { useSignal } from '@preact/signals';
import type { Journey } from '@seatlog/contracts';
import type { ComponentChildren } from 'preact';
import { ErrorBoundary } from 'preact-iso/lazy';
import { useEffect } from 'preact/hooks';
import { pause, sendRequest } from '../../page/http.ts';
import { onDemand } from '../../page/on-demand.tsx';
import { settings } from '../settings.ts';
import styles from './journey-section.module.css';

/** Only a shop that links to its console shows it, so the buyers of other shops do not load it. */
const JourneyFigure = onDemand(() => import('./journey-figure.tsx'));

const POLL_MS = 250;
/** Gives up on hops that are still missing. */
const MAX_POLLS = 40;

interface JourneySectionProps {
  readonly orderId: string;
  /** Shows the steps of the refund instead of those of the order. */
  readonly isRefund: boolean;
  readonly isEventCancelled: boolean;
  /** The header `Server-Timing` of the response. Without it, the steps before the response are unknown. */
  readonly timing: string | undefined;
  /** Actions below the diagram. */
  readonly children: ComponentChildren;
}

/** The path of an order through the system, as the console measured it. Without a console, only the actions. */
export function JourneySection({ orderId, isRefund, isEventCancelled, timing = '', children }: JourneySectionProps) {
  const { consoleUrl = null } = settings.value ?? {};
  const query = timing === '' ? '' : `?timing=${encodeURIComponent(timing)}`;
  const path = `/api/journeys/${orderId}${isRefund ? '/refund' : ''}${query}`;
  const journey = useJourney(consoleUrl === null ? null : `${consoleUrl}${path}`);
  const [record] = journey?.seats ?? [];
  return (
    <section class={styles['story']}>
      <ErrorBoundary>
        {journey !== null && (
          <JourneyFigure journey={journey} isRefund={isRefund} isEventCancelled={isEventCancelled} />
        )}
      </ErrorBoundary>
      <div class={styles['actions']}>
        {record !== undefined && (
          <a href={`${consoleUrl}/topics/reservation-events/${record.partition}/at/${record.offset}`}>
            View the bytes of this record
          </a>
        )}
        {children}
      </div>
    </section>
  );
}

function useJourney(url: string | null): Journey | null {
  const journey = useSignal<Journey | null>(null);
  useEffect(() => {
    const unmounted = new AbortController();
    const { signal } = unmounted;
    const poll = async (address: string) => {
      for (let polls = 0; !signal.aborted && polls < MAX_POLLS; polls += 1) {
        const reply = await sendRequest<Journey>(address);
        if (reply.ok && !signal.aborted) journey.value = reply.value;
        if (reply.ok && reply.value.complete) return;
        await pause(POLL_MS);
      }
    };
    if (url !== null) void poll(url);
    return () => unmounted.abort();
  }, [url, journey]);
  return journey.value;
}
