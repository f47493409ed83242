import type { IsrDeadline, PartitionView, ReplicaView } from '@seatlog/view-contracts';
import { BrokerButtons } from '../cluster/broker-buttons.tsx';
import { epochColour, isServing, statusTexts } from '../cluster/cluster-texts.ts';
import { bytesPath } from '../cluster/paths.ts';
import type { Actions } from '../cluster/use-actions.ts';
import { countOf, formatDuration, formatNumber, formatTime } from '../../page/formats.ts';
import { useWidth } from '../../page/use-width.ts';
import { divergedCount, leaderOf, logEndOf, runsOf, windowOf } from './log-layout.ts';
import { secondsText } from './partition-texts.ts';
import styles from './replica-logs.module.css';

/** Widths in pixels. Below the minimum, bars replace the cells. */
const CELL = 20;
const MIN_CELL = 6;
const LABEL = 130;
const FLAG = 180;
const FLAG_WITH_TEXT = 470;

interface Scale {
  readonly from: number;
  readonly width: number;
  readonly cell: number;
  readonly x: (offset: number) => number;
}

interface Drawing {
  readonly view: PartitionView;
  readonly scale: Scale;
}

interface ReplicaLogsProps {
  readonly view: PartitionView;
  readonly time: number;
  /** Null while the past is shown. */
  readonly actions: Actions | null;
}

const px = (value: number): string => `${value}px`;

/** One row per replica. The bracket and the line of the high watermark cover the rows of the in-sync set. */
export function ReplicaLogs({ view, time, actions }: ReplicaLogsProps) {
  const [track, width] = useWidth<HTMLDivElement>();
  const { from, size } = windowOf(view, Math.max(12, Math.floor(width / CELL)));
  const cell = Math.min(CELL, width / size);
  const scale = { from, width, cell, x: (offset: number) => Math.max(0, offset - from) * cell };
  return (
    <section class={styles['logs']} aria-label="Replicas">
      <div class={styles['head']}>
        <small>in-sync set</small>
        <div ref={track} class={styles['track']}>
          <Watermark view={view} scale={scale} />
        </div>
      </div>
      {view.replicas.map((replica) => (
        <div
          key={replica.brokerId}
          class={styles['row']}
          role="group"
          aria-label={`Broker ${replica.brokerId}`}
          data-in-sync={view.isr.includes(replica.brokerId)}
        >
          <p class={styles['name']} data-status={replica.status}>
            <b>Broker {replica.brokerId}</b>
            <small>{replica.brokerId === view.leader ? <mark>leader</mark> : 'follower'}</small>
          </p>
          <Log view={view} scale={scale} replica={replica} />
          <div class={styles['state']}>
            <ReplicaState view={view} replica={replica} time={time} />
            {actions !== null && <BrokerButtons broker={replica} actions={actions} />}
            {replica.deadline !== null && <DeadlineBar deadline={replica.deadline} time={time} />}
          </div>
        </div>
      ))}
      <div class={styles['foot']}>
        <Epochs view={view} scale={scale} />
        {logEndOf(view) > view.logStartOffset && (
          <a href={bytesPath(view, logEndOf(view) - 1)}>Choose a record to compare its bytes on the disks</a>
        )}
      </div>
    </section>
  );
}

function Watermark({ view, scale: { x, cell, from, width } }: Drawing) {
  const left = x(view.highWatermark);
  const end = logEndOf(view);
  const step = 10 ** Math.max(1, Math.ceil(Math.log10(80 / Math.max(cell, 1e-9))));
  const ticks = Array.from({ length: 12 }, (_, index) => (Math.ceil(from / step) + index) * step);
  const flag = <b>High watermark {view.highWatermark}</b>;
  const pointsLeft = left >= Math.min(FLAG, width * 0.6);
  return (
    <>
      <div class={styles['flag']} style={{ left: px(left) }}>
        <p>
          {left >= FLAG_WITH_TEXT && <span>Committed. Consumers can read up to here</span>}
          {pointsLeft && flag}
        </p>
        <p>
          {!pointsLeft && flag}
          {end > view.highWatermark && <span>{formatNumber(end - view.highWatermark)} written, not committed</span>}
        </p>
      </div>
      {ticks
        .filter((tick) => x(tick) < width - CELL && Math.abs(x(tick + 0.5) - left) > CELL)
        .map((tick) => (
          <small key={tick} class={styles['tick']} style={{ left: px(x(tick + 0.5)) }} aria-hidden="true">
            {tick}
          </small>
        ))}
    </>
  );
}

function Log({ view, scale: { x, cell, from }, replica }: Drawing & { readonly replica: ReplicaView }) {
  const { brokerId, logEndOffset } = replica;
  const end = logEndOf(view);
  const span = (first: number, behind: number) => ({ left: px(x(first)), width: px(x(behind) - x(first)) });
  if (logEndOffset === null) return <p class={`${styles['track']} quiet`}>Log end offset not available</p>;
  return (
    <div class={styles['track']}>
      {runsOf(view, replica, from).map((run) => (
        <div
          key={run.from}
          class={styles['run']}
          data-state={run.state}
          data-price={epochColour(run.epoch)}
          style={span(run.from, run.to)}
          aria-hidden="true"
        >
          {Array.from({ length: cell < MIN_CELL ? 1 : run.to - run.from }, (_, index) => (
            <a
              key={index}
              href={bytesPath(view, run.from + index, brokerId)}
              title={`Offset ${run.from + index}`}
              tabIndex={-1}
            />
          ))}
        </div>
      ))}
      {logEndOffset < end && (
        <p class={styles['missing']} style={span(logEndOffset, end)}>
          {x(end) - x(logEndOffset) > LABEL && `${countOf(end - logEndOffset, 'offset')} behind`}
        </p>
      )}
      {view.isr.includes(brokerId) && <i class={styles['line']} style={{ left: px(x(view.highWatermark)) }} />}
      <p class={styles['end']} style={{ left: px(x(Math.max(end, logEndOffset))) }}>
        <small>log end</small> <b>{logEndOffset}</b>
      </p>
    </div>
  );
}

function ReplicaState({ view, replica, time }: Omit<ReplicaLogsProps, 'actions'> & { readonly replica: ReplicaView }) {
  const { brokerId, status, deadline, lastSeenAt } = replica;
  if (deadline !== null) {
    return (
      <p class={styles['countdown']}>
        <b>{secondsText(deadline.at - time)}</b> left in the set
      </p>
    );
  }
  if (isServing(replica)) return view.isr.includes(brokerId) ? <p>in sync</p> : <p class="bad">out of sync</p>;
  const diverged = divergedCount(view, replica);
  return (
    <p>
      <b class="bad">
        {statusTexts[status]}
        {diverged > 0 && `, ${countOf(diverged, 'record')} to truncate`}
      </b>
      {lastSeenAt !== null && <small>last seen {formatTime(lastSeenAt)}</small>}
    </p>
  );
}

function DeadlineBar({
  deadline: { cause, since, limitMs, at },
  time,
}: {
  readonly deadline: IsrDeadline;
  readonly time: number;
}) {
  const share = (ms: number) => `${Math.min(100, Math.max(0, (100 * ms) / (at - since)))}%`;
  return (
    <p class={styles['deadline']} style={{ '--passed': share(time - since), '--limit': share(limitMs) }}>
      <small>{cause === 'lag' ? 'last caught up' : 'last heartbeat'}</small>
      <small>
        {formatDuration(limitMs)}
        {cause === 'lag' ? ', then next check' : ' session timeout'}
      </small>
    </p>
  );
}

/** Labels an epoch only if there is space before the next one. */
function Epochs({ view, scale: { x, width } }: Drawing) {
  const epochs = leaderOf(view)?.epochs ?? [];
  const leftOf = (index: number) =>
    epochs[index] ? Math.min(x(epochs[index].startOffset), width - LABEL / 2) : Infinity;
  return (
    <div class={styles['track']}>
      {epochs.map(({ epoch, startOffset }, index) =>
        leftOf(index + 1) - leftOf(index) < LABEL * 0.75 ? null : (
          <p key={epoch} class={styles['epoch']} data-price={epochColour(epoch)} style={{ left: px(leftOf(index)) }}>
            <b>Epoch {epoch}</b>
            {view.controller !== 'unknown' && <small>from offset {startOffset}</small>}
          </p>
        ),
      )}
    </div>
  );
}
