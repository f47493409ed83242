import type { OffsetLookup, PartitionName, Segment } from '@seatlog/view-contracts';
import { useState } from 'preact/hooks';
import { fromBase64 } from '../bytes/checksums.ts';
import { absenceText } from '../bytes/offset-texts.ts';
import { rangeText } from '../cluster/cluster-texts.ts';
import { bytesPath, partitionApi } from '../cluster/paths.ts';
import { useQueryNumber } from '../cluster/replica-choice.tsx';
import { Step, Steps } from '../cluster/steps.tsx';
import { FailureMessage } from '../page.tsx';
import { usePolled } from '../../page/use-polled.ts';
import { countOf, formatNumber } from '../../page/formats.ts';
import { decodeIndex, searchIndex } from './index-search.ts';
import { FileName } from './segment-files.tsx';
import styles from './segments.module.css';

const MAX_BATCHES = 8;
/** Files that are listed on each side of the one with the offset. */
const NEIGHBOURS = 2;

interface LookupProps {
  readonly name: PartitionName;
  readonly replica: number;
  readonly segments: readonly Segment[];
}

/** Shows how the broker finds an offset in its files. */
export function Lookup(props: LookupProps) {
  const first = props.segments[0]?.baseOffset ?? 0;
  const end = props.segments.at(-1)?.nextOffset ?? 0;
  return end > first ? (
    <LookupForm {...props} first={first} last={end - 1} />
  ) : (
    <p class="quiet ruled">The log is empty, so there is no offset to find.</p>
  );
}

function LookupForm({ first, last, ...props }: LookupProps & { readonly first: number; readonly last: number }) {
  const [suggestion] = useState(Math.floor(first + 0.6 * (last - first)));
  const [offset = Math.max(first, suggestion), setOffset] = useQueryNumber('offset');
  const isInLog = offset >= first && offset <= last;
  const { value, failure } = usePolled<OffsetLookup>(
    isInLog ? partitionApi(props.name, `lookup?offset=${offset}&replica=${props.replica}`) : null,
    null,
  );
  return (
    <section class={`ruled ${styles['lookup']}`} aria-label="Lookup">
      <label>
        <b>Find offset</b>
        <input
          class="field small"
          type="number"
          min={first}
          max={last}
          defaultValue={offset}
          onInput={({ currentTarget }) => /^\d+$/.test(currentTarget.value) && setOffset(currentTarget.valueAsNumber)}
        />
        <span class="quiet">
          from {first} to {last}
        </span>
      </label>
      {isInLog ? (
        <FailureMessage failure={failure} />
      ) : (
        <p class="message" role="status">
          {absenceText(offset < first ? 'deleted' : 'unwritten', offset)}.
        </p>
      )}
      {value !== null && <LookupSteps {...props} lookup={value} offset={offset} />}
    </section>
  );
}

function LookupSteps({
  name,
  replica,
  segments,
  lookup,
  offset,
}: LookupProps & { readonly lookup: OffsetLookup; readonly offset: number }) {
  const { segment, batches } = lookup;
  const entries = decodeIndex(fromBase64(lookup.index), segment);
  const { comparisons, slot, position } = searchIndex(entries, offset);
  const file = segments.findIndex(({ baseOffset }) => baseOffset === segment);
  const share = (count: number) => `${(100 * count) / entries.length}%`;
  const compared = (other: number) => (
    <td class="num mono">
      {other} {other <= offset ? '≤' : '>'} {offset}
    </td>
  );
  return (
    <Steps>
      <Step title="1. Choose the file by its name">
        <p>A file is named after its first offset.</p>
        <table class="rows">
          <tbody>
            {segments.slice(Math.max(0, file - NEIGHBOURS), file + NEIGHBOURS + 1).map(({ baseOffset }) => (
              <tr key={baseOffset} aria-current={baseOffset === segment}>
                <td>
                  <FileName baseOffset={baseOffset} />
                </td>
                {compared(baseOffset)}
              </tr>
            ))}
          </tbody>
        </table>
      </Step>
      <Step title="2. Search its index">
        <p>Each comparison halves its {countOf(entries.length, 'entry', 'entries')}.</p>
        <table class="rows">
          <tbody>
            {comparisons.map(({ low, high, middle, offset: other }) => (
              <tr key={middle} aria-current={middle === slot}>
                <td>entry {middle}</td>
                <td class={styles['candidates']}>
                  <span class={styles['bar']} data-final="false">
                    <i style={{ left: share(low), width: share(high - low + 1) }} />
                    <b style={{ left: share(middle), width: share(1) }} />
                  </span>
                </td>
                {compared(other)}
              </tr>
            ))}
          </tbody>
        </table>
        <p>
          {slot < 0 ? 'No entry is small enough, so the scan starts at' : `Entry ${slot} points to`}{' '}
          <b>position {formatNumber(position)}</b>.
        </p>
      </Step>
      <Step title="3. Scan the batch headers">
        <p>
          The index is sparse, so the broker reads {countOf(batches.length, 'header')} from position{' '}
          {formatNumber(batches[0]?.position ?? 0)}.
          {batches.length > MAX_BATCHES && ` These are the last ${MAX_BATCHES}.`}
        </p>
        <table class="rows">
          <tbody>
            {batches.slice(-MAX_BATCHES).map((batch) => (
              <tr key={batch.position} aria-current={batch.lastOffset >= offset}>
                <td>at {formatNumber(batch.position)}</td>
                <td class="mono">{rangeText(batch.baseOffset, batch.lastOffset)}</td>
                <td class="num">
                  {batch.lastOffset < offset ? (
                    `skip ${formatNumber(batch.sizeBytes)} B`
                  ) : (
                    <a href={bytesPath(name, Math.max(offset, batch.baseOffset), replica)}>View the bytes</a>
                  )}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
        {(batches.at(-1)?.baseOffset ?? offset) > offset && (
          <p>{absenceText('compacted', offset)}, so a read begins with the next batch.</p>
        )}
      </Step>
    </Steps>
  );
}
