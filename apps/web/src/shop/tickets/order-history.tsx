import type { OrderTimeline } from '@seatlog/contracts';
import { ErrorBoundary } from 'preact-iso/lazy';
import { useState } from 'preact/hooks';
import { onDemand } from '../../page/on-demand.tsx';
import { usePolled } from '../../page/use-polled.ts';
import styles from './tickets-page.module.css';
import { ticketTexts as texts } from './tickets-texts.ts';
import type { TicketEvent } from './use-ticket-event.ts';

const Timeline = onDemand(async () => ({ default: (await import('../../page/timeline.tsx')).Timeline }));

const POLL_MS = 10_000;

/** The timeline of an order. It is loaded only while it is open, so a crowd's ticket pages cost no further request. */
export function OrderHistory({ token, event }: { readonly token: string; readonly event: TicketEvent['event'] }) {
  const [isOpen, setOpen] = useState(false);
  const { value, failure } = usePolled<OrderTimeline>(isOpen ? `/reservations/${token}/timeline` : null, POLL_MS);
  return (
    <details class={styles['history']} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{texts.history}</summary>
      {value === null ? (
        <p>{failure === null ? texts.loadingHistory : texts.noHistory}</p>
      ) : (
        <ErrorBoundary>
          <Timeline steps={value.timeline} timeZone={event?.timeZone} />
        </ErrorBoundary>
      )}
    </details>
  );
}
