import type { Sale } from '@seatlog/contracts';
import { performanceName } from '@seatlog/seating-plans';
import { useLocation } from 'preact-iso/router';
import { useEffect, useRef, useState } from 'preact/hooks';
import { capabilities } from '../capabilities.ts';
import { usePause } from '../cluster/live.tsx';
import { EventFinder, EventOptions } from '../event-finder.tsx';
import { FailureMessage, Loading, Page } from '../page.tsx';
import { useAction } from '../use-action.ts';
import { countOf, formatDuration, formatStart, formatTime } from '../../page/formats.ts';
import { useSubject } from '../../stream/use-subject.ts';
import { AdmissionSection } from './admission.tsx';
import { Attention } from './attention.tsx';
import { CancelEventDialog, CancellationProgress } from './cancel-event.tsx';
import { ExportDialog } from './exports.tsx';
import { Money } from './money.tsx';
import { SaleFigures } from './sale-figures.tsx';
import { headingOf, isOver, leadOf } from './sale-texts.ts';
import { ThreeCounts } from './three-counts.tsx';

const addEvent = (
  <a class="button small" href="/sale/new">
    Add an event
  </a>
);

export function SalePage() {
  const { query, route } = useLocation();
  const { value, error } = useSubject<Sale>(query['event'] === undefined ? 'sale' : `sale/${query['event']}`);
  const [{ sale }, pauseButton, isPaused] = usePause({ sale: value }, query['event']);
  const [isCancelling, setCancelling] = useState(false);
  const [isExporting, setExporting] = useState(false);
  const rebuild = useAction();
  // A dialog that stayed open after Back would act on the other event.
  useEffect(() => {
    setCancelling(false);
    setExporting(false);
  }, [query['event']]);
  const choice = useEventChoice(sale, query['event'], (eventId) => route(`/sale?event=${eventId}`));
  if (sale === null) {
    if (choice === false && error === null) return <Loading />;
    const heading = error === null ? 'Loading the sale …' : "The sale can't be shown";
    return (
      <Page
        title="Sale"
        where={
          <>
            {choice}
            {choice === false && <b>Sale</b>}
          </>
        }
        actions={addEvent}
        heading={heading}
        lead={error ?? undefined}
      />
    );
  }

  const { event, events, rebuilt, money, cancellation } = sale;
  const isDateInOption = events.filter(({ name }) => name === event.name).length > 1;
  const isSelling = cancellation === null && !isOver(sale);
  const where = (
    <>
      {choice}
      {!isDateInOption && <span>{formatStart(event.startsAt, event.timeZone)}</span>}
      {isPaused && <b>Paused at {formatTime(sale.at)}</b>}
      <span role="status">
        {rebuilt !== null &&
          `Seat map rebuilt at ${formatTime(rebuilt.at)} from ${countOf(rebuilt.records, 'record')} in ${formatDuration(rebuilt.tookMs)}`}
      </span>
    </>
  );
  const actions = (
    <>
      {isSelling && (
        <a class="button small" href={`/sale/box-office?event=${event.eventId}`}>
          Issue tickets
        </a>
      )}
      <button type="button" class="button small" onClick={() => setExporting(true)}>
        Export…
      </button>
      {cancellation === null && (
        <a class="button small" href={`/sale/new?event=${event.eventId}`}>
          Change
        </a>
      )}
      {addEvent}
      {pauseButton}
      {capabilities.value?.mode === 'lab' && (
        <button type="button" class="button small" onClick={() => void rebuild.post('/api/seat-map/rebuild')}>
          Rebuild the seat map
        </button>
      )}
      {cancellation === null && (
        <button type="button" class="button small" onClick={() => setCancelling(true)}>
          Cancel the event…
        </button>
      )}
    </>
  );
  return (
    <Page
      title={`Sale of ${performanceName(event)}`}
      where={where}
      actions={actions}
      heading={headingOf(sale)}
      lead={leadOf(sale)}
    >
      <FailureMessage failure={rebuild.failure} />
      {cancellation !== null && <CancellationProgress cancellation={cancellation} currency={event.currency} />}
      {isSelling && <ThreeCounts sale={sale} />}
      {isSelling && <AdmissionSection key={event.eventId} eventId={event.eventId} />}
      {money !== null && <Money sale={sale} money={money} />}
      <SaleFigures sale={sale} />
      <Attention sale={sale} />
      {isExporting && <ExportDialog event={event} onClose={() => setExporting(false)} />}
      {isCancelling && <CancelEventDialog event={event} onClose={() => setCancelling(false)} />}
    </Page>
  );
}

/** Returns the controls that choose the event. They stay while another sale loads, so that they keep the focus. */
function useEventChoice(sale: Sale | null, wantedId: string | undefined, onChoose: (eventId: string) => void) {
  const known = useRef<Sale['events']>([]);
  const events = (known.current = sale?.events ?? known.current);
  return (
    events.length > 0 && (
      <>
        <EventFinder events={events} onChoose={onChoose} />
        <select
          class="field small"
          aria-label="Event"
          value={sale?.event.eventId ?? wantedId}
          onChange={({ currentTarget }) => onChoose(currentTarget.value)}
        >
          <EventOptions events={events} />
        </select>
      </>
    )
  );
}
