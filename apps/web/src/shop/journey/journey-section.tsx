import { useSignal } from '@preact/signals';
import type { Journey } from '@seatlog/contracts';
import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import { simulatedText } from '../../page/simulated-text.ts';
import { pause, sendRequest } from '../../page/http.ts';
import { settings } from '../settings.ts';
import { JourneyChart } from './journey-chart.tsx';
import styles from './journey-section.module.css';
import { toDiagram } from './journey-steps.ts';
import { journeyTexts as texts } from './journey-texts.ts';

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
  const diagram = journey === null ? null : toDiagram(journey, isRefund, isEventCancelled);
  const [record] = journey?.seats ?? [];
  const simulated = simulatedText(journey?.simulated);
  return (
    <section class={styles['story']}>
      {diagram !== null && diagram.steps.length > 0 && (
        <>
          <header>
            <h2>{texts.headline(diagram, isRefund)}</h2>
            {diagram.respondedAt !== null && <small>{texts.waited(diagram.respondedAt)}</small>}
            {simulated !== null && <small>{simulated}</small>}
          </header>
          <JourneyChart diagram={diagram} />
        </>
      )}
      <div class={styles['actions']}>
        {record !== undefined && (
          <a href={`${consoleUrl}/topics/reservation-events/${record.partition}/at/${record.offset}`}>{texts.bytes}</a>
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
