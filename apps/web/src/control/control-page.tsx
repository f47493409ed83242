import type { ControlRoom } from '@seatlog/view-contracts';
import { useLocation } from 'preact-iso/router';
import { StaleNotice, Waiting } from '../cluster/live.tsx';
import { capabilities } from '../console/capabilities.ts';
import { Command, Page } from '../console/page.tsx';
import { Services } from '../sale/services.tsx';
import { SpectatorMap } from '../seat-map/spectator-map.tsx';
import { useSubject } from '../stream/use-subject.ts';
import { Changes, LostOrders } from './changes.tsx';
import { headingOf } from './control-texts.ts';
import styles from './control.module.css';
import { Faults, Settings } from './controls.tsx';
import { SaleChart } from './sale-chart.tsx';
import { isRunning, SpikeForm } from './spike-form.tsx';

/** The largest hall of the demo. */
const DEFAULT_EVENT = 'midsummer-open-air';
const MAP_REFRESH_MS = 1000;
const TITLE = 'Control room';

export default function ControlPage() {
  const { query, route } = useLocation();
  const { value: room, error } = useSubject<ControlRoom>('control');
  if (room === null && capabilities.value?.stage === false) {
    const lead =
      'It starts and kills processes, which only the demo allows. Other shops can be load-tested from a terminal:';
    return (
      <Page title={TITLE} heading="The control room is a part of the demo" lead={lead}>
        <p>
          <Command text="seatlog load --target URL --event ID --rate 30 --seconds 60" />
        </p>
      </Page>
    );
  }
  if (room === null) return <Waiting error={error} />;

  const { events, spike, mapUrl, attention, lag } = room;
  const wanted = [isRunning(room) ? null : query['event'], spike?.eventId, DEFAULT_EVENT];
  const [event = events[0]] = wanted.flatMap((id) => events.filter(({ eventId }) => eventId === id));
  if (event === undefined)
    return (
      <Page title={TITLE} heading="No test event is on sale" lead="Spikes only buy seats of events with test: true." />
    );
  const where = (
    <>
      <span>{TITLE}</span>
      <select
        class="field small"
        aria-label="Event"
        value={event.eventId}
        disabled={isRunning(room)}
        onChange={({ currentTarget }) => route(`/control?event=${currentTarget.value}`)}
      >
        {events.map(({ eventId, name }) => (
          <option key={eventId} value={eventId}>
            {name}
          </option>
        ))}
      </select>
    </>
  );
  const stuck = attention.map(({ id }) => id).join(', ');
  const health = (
    <a href={`/sale?event=${event.eventId}`} class={stuck === '' && lag !== null ? 'fine' : 'bad'}>
      {lag === null ? 'The brokers do not respond' : stuck === '' ? 'Nothing is stuck' : `Stuck: ${stuck}`}
    </a>
  );
  return (
    <Page
      title={TITLE}
      where={where}
      actions={health}
      heading={<span class={styles['heading']}>{headingOf(room)}</span>}
    >
      <StaleNotice error={error} />
      <div class={styles['room']}>
        <div class={styles['column']}>
          <div class={styles['first']}>
            <SpikeForm room={room} event={event} />
            <SaleChart room={room} />
          </div>
          <Changes room={room} />
          <LostOrders room={room} />
        </div>
        <div class={styles['column']}>
          <div class={styles['map']}>
            <SpectatorMap mapUrl={mapUrl} eventId={event.eventId} refreshMs={MAP_REFRESH_MS} fills />
          </div>
          <Faults room={room} />
          <Settings room={room} />
        </div>
      </div>
      <div class="ruled">
        <Services sale={room} withBrokers />
      </div>
      {spike !== null && (
        <p>
          <Command text={spike.command} />
        </p>
      )}
    </Page>
  );
}
