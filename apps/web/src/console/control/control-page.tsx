import type { ControlRoom, Experiment } from '@seatlog/contracts';
import { useLocation } from 'preact-iso/router';
import { useEffect } from 'preact/hooks';
import { StaleNotice, Waiting } from '../cluster/live.tsx';
import { capabilities } from '../capabilities.ts';
import { Command, Page } from '../page.tsx';
import { EventFinder, EventOptions } from '../event-finder.tsx';
import { SimulatedTag } from '../simulated.tsx';
import { lostOrders } from '../back-office/audit.ts';
import { Services } from '../back-office/services.tsx';
import { SpectatorMap } from '../../seat-map/spectator-map.tsx';
import { useSubject } from '../../stream/use-subject.ts';
import { isNarrow } from '../../theme/theme.ts';
import { Changes, LostOrders } from './changes.tsx';
import { backlogOf, headingOf, ordersWait, recentFailures } from './control-texts.ts';
import styles from './control.module.css';
import { Dock, Faults, Settings } from './controls.tsx';
import { ExperimentButtons, ExperimentView } from './experiments.tsx';
import { GroupPicture } from './group-picture.tsx';
import { SaleChart } from './sale-chart.tsx';
import { isRunning, SpikeForm } from './spike-form.tsx';
import { StagePicture } from './stage-picture.tsx';

/** The largest hall of the demo. */
const DEFAULT_EVENT = 'midsummer-open-air';
const MAP_REFRESH_MS = 1000;
const TITLE = 'Control room';

export default function ControlPage() {
  const { value: room, error } = useSubject<ControlRoom>('control');
  const lostCount = room?.lostCount;
  // The audit strip would learn of a loss some seconds after this page.
  useEffect(() => {
    if (lostCount !== undefined) lostOrders.value = lostCount;
  }, [lostCount]);
  if (room === null && capabilities.value?.stage === false) {
    const lead =
      'It starts and kills processes, which only the demo and its Compose file allow. Other shops can be load-tested from a terminal:';
    return (
      <Page title={TITLE} heading="The control room is a part of the demo" lead={lead}>
        <p>
          <Command text="seatlog load --target URL --event ID --rate 30 --seconds 60" />
        </p>
      </Page>
    );
  }
  if (room === null) return <Waiting error={error} />;

  if (room.experiment === null) return <OwnSale room={room} error={error} />;
  return <GuidedSale room={room} experiment={room.experiment} error={error} />;
}

interface SaleProps {
  readonly room: ControlRoom;
  readonly error: string | null;
}

function GuidedSale({ room, experiment, error }: SaleProps & { readonly experiment: Experiment }) {
  const lost = room.lost.filter(({ acceptedAt }) => acceptedAt >= experiment.startedAt);
  const where = (
    <>
      <span>{TITLE}</span>
      <b>Guided experiment</b>
    </>
  );
  return (
    <Page title={TITLE} where={where} heading={experiment.question}>
      <StaleNotice error={error} />
      <ExperimentButtons room={room} />
      <ExperimentView key={experiment.startedAt} room={room} experiment={experiment} />
      {lost.length > 0 && <LostOrders lost={lost} lostCount={lost.length} />}
      {(experiment.state === 'failed' || experiment.state === 'differs') && (
        <div class="ruled">
          <Services sale={room} withBrokers />
        </div>
      )}
    </Page>
  );
}

function OwnSale({ room, error }: SaleProps) {
  const { query, route } = useLocation();
  const { events, spike, mapUrl, group, settings } = room;
  const wanted = [isRunning(room) ? null : query['event'], spike?.eventId, DEFAULT_EVENT];
  const [event = events[0]] = wanted.flatMap((id) => events.filter(({ eventId }) => eventId === id));
  if (event === undefined)
    return (
      <Page title={TITLE} heading="No test event is on sale" lead="Spikes only buy seats of events with test: true.">
        <ExperimentButtons room={room} />
      </Page>
    );
  const where = (
    <>
      <span>{TITLE}</span>
      {!isRunning(room) && <EventFinder events={events} onChoose={(eventId) => route(`/control?event=${eventId}`)} />}
      <select
        class="field small"
        aria-label="Event"
        value={event.eventId}
        disabled={isRunning(room)}
        onChange={({ currentTarget }) => route(`/control?event=${currentTarget.value}`)}
      >
        <EventOptions events={events} />
      </select>
      <SimulatedTag simulated={settings} />
    </>
  );
  return (
    <Page
      title={TITLE}
      where={where}
      actions={<Health room={room} eventId={event.eventId} />}
      heading={<span class={styles['heading']}>{headingOf(room)}</span>}
    >
      <StaleNotice error={error} />
      <ExperimentButtons room={room} />
      <div class={styles['room']}>
        <div class={styles['column']}>
          <div class={styles['stack']}>
            <SpikeForm room={room} event={event} />
            <p class={`${styles['backlog']} ${ordersWait(room) ? '' : 'quiet'}`}>{backlogOf(room)}</p>
            <SaleChart room={room} />
            <div class={styles['pictures']}>
              <GroupPicture group={group} settings={settings} />
              <StagePicture stages={spike?.verdict?.stages} />
            </div>
          </div>
          <Changes room={room} />
          <LostOrders lost={room.lost} lostCount={room.lostCount} />
        </div>
        <div class={styles['column']}>
          {!isNarrow.value && <Settings room={room} />}
          {!isNarrow.value && <Faults room={room} />}
          <div class={styles['map']}>
            <SpectatorMap mapUrl={mapUrl} eventId={event.eventId} refreshMs={MAP_REFRESH_MS} fills />
          </div>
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
      {isNarrow.value && <Dock room={room} />}
    </Page>
  );
}

function Health({ room, eventId }: { readonly room: ControlRoom; readonly eventId: string }) {
  const alarms = [
    room.lag === null && 'The lag is not known',
    recentFailures(room) > 0 && 'Requests are refused',
    ordersWait(room) && 'Orders wait for the workers',
    room.attention.length > 0 && `Behind: ${room.attention.map(({ id }) => id).join(', ')}`,
  ].filter((alarm) => alarm !== false);
  return (
    <a href={`/sale?event=${eventId}`} class={alarms.length === 0 ? 'fine' : 'bad'}>
      {alarms.join('. ') || 'Nothing is stuck'}
    </a>
  );
}
