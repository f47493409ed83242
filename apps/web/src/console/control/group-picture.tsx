/** The workers' group at work (L24). Each partition stands on the worker that owns it, and moves in a rebalance. */
import type { SaleSettings, WorkerGroup } from '@seatlog/contracts';
import { axisTicks } from '../axis.ts';
import { countOf, formatNumber } from '../../page/formats.ts';
import { useWidth } from '../../page/use-width.ts';
import { sum } from './control-texts.ts';
import styles from './group-picture.module.css';

/** A full column stands for at least this many records, so that the usual few do not look like a backlog. */
const MIN_SCALE = 100;
// Sizes in pixels.
const WORKER_GAP = 12;
const PARTITION_GAP = 3;
const MAX_COLUMN = 96;
const MIN_LABELLED = 24;
const MIN_WIDE_WORKER = 110;

type Partition = WorkerGroup['partitions'][number];

interface Owner {
  readonly name: string | null;
  readonly activity: 'working' | 'idle' | 'waiting' | 'joining' | 'leaving' | 'paused' | 'down' | 'missing';
  readonly partitions: readonly Partition[];
}

const ACTIVITIES: Readonly<Record<Owner['activity'], readonly [short: string, long: string]>> = {
  working: ['works', 'works'],
  idle: ['idle', 'idle: no partition'],
  waiting: ['idle', 'idle: no orders'],
  joining: ['joins', 'joins the group…'],
  leaving: ['leaves', 'leaves the group…'],
  paused: ['paused', 'paused'],
  down: ['down', 'down'],
  missing: ['', 'nobody reads these'],
};

/** `reservation-worker` is the first. */
const numberOf = (name: string): number => Number(/\d+$/.exec(name)?.[0] ?? 1);

function activityOf(
  { state, isMember }: WorkerGroup['workers'][number],
  partitions: readonly Partition[],
): Owner['activity'] {
  if (state === 'paused' || state === 'down') return state;
  if (state === 'stopping') return 'leaving';
  if (state === 'starting' || !isMember) return 'joining';
  if (partitions.length === 0) return 'idle';
  return partitions.some(({ backlog, perSecond }) => backlog + perSecond > 0) ? 'working' : 'waiting';
}

/** A partition that gets no orders is shown only while it has a backlog. */
function ownersOf({ workers, partitions: all }: WorkerGroup, used: number): readonly Owner[] {
  const shown = all.filter(({ partition, backlog }) => partition < used || backlog > 0);
  const owners = workers
    .toSorted((one, other) => numberOf(one.name) - numberOf(other.name))
    .map((worker): Owner => {
      const partitions = shown.filter(({ owner }) => owner === worker.name);
      return { name: worker.name, activity: activityOf(worker, partitions), partitions };
    });
  const unowned = shown.filter(({ owner }) => !workers.some(({ name }) => name === owner));
  return unowned.length === 0 ? owners : [...owners, { name: null, activity: 'missing', partitions: unowned }];
}

interface GroupPictureProps {
  readonly group: WorkerGroup | null;
  readonly settings: SaleSettings;
}

export function GroupPicture({ group, settings }: GroupPictureProps) {
  const [element, width] = useWidth<HTMLDivElement>();
  const all = group?.partitions.length ?? 0;
  const used = Math.min(all, settings.partitions ?? all);
  const owners = group === null ? [] : ownersOf(group, used);
  const gap = Math.min(WORKER_GAP, width / 80);
  const ownerWidth = (width + gap) / Math.max(1, owners.length) - gap;
  const most = Math.max(1, ...owners.map(({ partitions }) => partitions.length));
  const step = Math.min(MAX_COLUMN, (ownerWidth + PARTITION_GAP) / most);
  const columnWidth = step - Math.min(PARTITION_GAP, step / 4);
  const columns = owners.flatMap(({ partitions }, owner) => {
    const left = owner * (ownerWidth + gap) + (ownerWidth - partitions.length * step + step - columnWidth) / 2;
    return partitions.map((partition, index) => ({ ...partition, left: left + index * step }));
  });
  const backlog = sum(columns.map((column) => column.backlog));
  const scale = axisTicks(Math.max(MIN_SCALE, ...columns.map((column) => column.backlog)), 4).at(-1) ?? 1;
  const arriving = sum(columns.map(({ perSecond }) => perSecond));
  return (
    <figure class={styles['picture']} aria-label="Partitions and workers" data-rebalancing={group?.isRebalancing}>
      <figcaption>
        <b>Partitions and workers</b>
        {group !== null && (
          <span class="quiet">
            {used < all ? `${used} of ${all} partitions in use` : countOf(all, 'partition')}
            {settings.key !== undefined && `, key: ${settings.key}`}. <i /> <b>{formatNumber(backlog)}</b> records
            waiting
          </span>
        )}
        <b role="status" class={styles['rebalance']}>
          {group?.isRebalancing === true && 'Rebalancing…'}
        </b>
      </figcaption>
      <div ref={element} class={styles['partitions']} data-labelled={columnWidth >= MIN_LABELLED} aria-hidden="true">
        {columns
          .toSorted((one, other) => one.partition - other.partition)
          .map(({ partition, left, backlog: waiting, perSecond }) => (
            <div
              key={partition}
              style={`translate:${left}px;width:${columnWidth}px;--backlog:${waiting / scale};--share:${perSecond / Math.max(1, ...columns.map((one) => one.perSecond))}`}
              title={`Partition ${partition}: ${formatNumber(waiting)} waiting, ${Math.round(perSecond)} new per second`}
            >
              <span>
                {arriving > 0 &&
                  perSecond > 0 &&
                  `↓${Math.max(1, Math.round(perSecond))}${columnWidth > 44 ? '/s' : ''}`}
              </span>
              <div>
                <b>{waiting > 0 && formatNumber(waiting)}</b>
                <i />
              </div>
              <span>{columnWidth > 80 ? `partition ${partition}` : partition}</span>
            </div>
          ))}
        {group === null && <p class="quiet">The brokers do not report the group at the moment.</p>}
      </div>
      <ul class={styles['workers']} style={`gap:${gap}px`}>
        {owners.map(({ name, activity, partitions }) => (
          <li key={name} data-activity={activity}>
            <b>
              {name === null
                ? ownerWidth < MIN_WIDE_WORKER
                  ? 'None'
                  : 'No worker'
                : `${ownerWidth < 64 ? 'W' : 'Worker '}${numberOf(name)}`}
            </b>
            <span>{ACTIVITIES[activity][ownerWidth < MIN_WIDE_WORKER ? 0 : 1]}</span>
            <span class="sr-only">
              {partitions.map((one) => `Partition ${one.partition}: ${one.backlog} waiting.`).join(' ')}
            </span>
          </li>
        ))}
      </ul>
    </figure>
  );
}
