import type { ProduceResult } from '@seatlog/view-contracts';
import { useState } from 'preact/hooks';
import { PLAYGROUND } from '../cluster/paths.ts';
import { Section } from '../cluster/table.tsx';
import { useActions } from '../cluster/use-actions.ts';
import { FailureMessage } from '../page.tsx';
import { formatDuration, formatNumber } from '../../page/formats.ts';
import styles from './walk.module.css';

const RECORDS = 1000;
const PATHS = [
  {
    name: 'From memory',
    when: 'Small reads of recent batches, for readers that keep up',
    places: ['tail cache of the broker', 'socket'],
    copies: '1 copy',
  },
  {
    name: 'From the file',
    when: 'Older batches, for followers and small reads. The broker verifies their checksums',
    places: ['page cache', 'buffer of the broker', 'socket'],
    copies: '2 copies',
  },
  {
    name: 'With sendfile',
    when: 'Large reads of consumers, on Linux and without TLS',
    places: ['page cache', 'socket'],
    copies: 'no copy by the broker',
  },
];

export function ZeroCopyStep() {
  return (
    <>
      <Section title="Three ways from Seatlog's log to a consumer">
        {PATHS.map(({ name, when, places, copies }) => (
          <div key={name} class={styles['comparison']}>
            <p>
              <b>{name}</b> <small>{when}</small>
            </p>
            <ol class={styles['path']}>
              {places.map((place) => (
                <li key={place}>
                  <span data-process={place.endsWith('broker')}>{place}</span>
                </li>
              ))}
            </ol>
            <b>{copies}</b>
          </div>
        ))}
      </Section>
      <BatchingRace />
    </>
  );
}

function BatchingRace() {
  const actions = useActions();
  const [results, setResults] = useState<readonly (ProduceResult | null)[] | 'running'>([]);
  const measure = async () => {
    if (results === 'running') return;
    setResults('running');
    const send = (asOneBatch: boolean) =>
      actions.produce({ ...PLAYGROUND, partition: 2, count: RECORDS, acks: '1', asOneBatch });
    const first = await send(false);
    // The success of the second request would hide the failure of the first.
    setResults([first, first === null ? null : await send(true)]);
  };
  const [single, batched] = results === 'running' ? [] : results;
  const error = single?.error ?? batched?.error ?? null;
  const longest = Math.max(single?.tookMs ?? 1, batched?.tookMs ?? 1);
  const row = (name: string, how: string, result: ProduceResult | null | undefined) => (
    <div class={styles['comparison']}>
      <p>
        <b>{name}</b> <small>{how}</small>
      </p>
      <span class={styles['duration']}>
        <i style={{ width: `${(100 * (result?.tookMs ?? 0)) / longest}%` }} />
      </span>
      {result ? <b>{result.error ?? formatDuration(result.tookMs)}</b> : <span class="quiet">not measured</span>}
    </div>
  );
  return (
    <Section title="What a batch saves">
      {row(`${formatNumber(RECORDS)} single sends`, 'Each one waits for the previous response', single)}
      {row(`One batch of ${formatNumber(RECORDS)}`, 'One request, one checksum, one write', batched)}
      <div class={styles['bar']}>
        {actions.isLab ? (
          <button
            type="button"
            class="button main small"
            aria-disabled={results === 'running'}
            onClick={() => void measure()}
          >
            Measure now
          </button>
        ) : (
          'The console can measure this with SEATLOG_LAB=1.'
        )}
        <span role="status">
          {results === 'running' && 'Sending…'}
          {error !== null && `The send failed with ${error}.`}
          {single?.error === null &&
            batched?.error === null &&
            `The batch was ${(single.tookMs / batched.tookMs).toFixed(1)} times as fast in this run, with acks=1 and the time to connect.`}
        </span>
      </div>
      <FailureMessage failure={actions.failure} />
    </Section>
  );
}
