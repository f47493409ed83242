import type { BatchField, StoredBatch } from '@seatlog/view-contracts';
import type { ComponentChildren } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { rangeText } from '../cluster/cluster-texts.ts';
import { Scrolls } from '../page.tsx';
import styles from './bytes.module.css';
import { checksumsOf, flipBits, fromBase64, hex } from './checksums.ts';
import { type Experiment, experimentsOf } from './experiments.ts';
import { type BitEdits, HexView } from './hex-view.tsx';

type EditedBatch = ReturnType<typeof useEditedBatch>;

/** A copy of a batch in which bits can be flipped. Give the component a key that changes with the batch. */
export function useEditedBatch(batch: StoredBatch) {
  const [flipped, setFlipped] = useState<readonly number[]>([]);
  const original = useMemo(() => fromBase64(batch.bytes), [batch]);
  const experiments = useMemo(() => experimentsOf(original, batch.fields), [original, batch]);
  const bytes = flipBits(original, flipped);
  const { stored, computed } = checksumsOf(bytes);
  const flip = (position: number) =>
    setFlipped(flipped.includes(position) ? flipped.filter((other) => other !== position) : [...flipped, position]);
  return { batch, bytes, experiments, stored, computed, flipped, flip, isValid: stored === computed };
}

export function BatchView({ edited }: { readonly edited: EditedBatch }) {
  const { batch, bytes, stored, computed, isValid } = edited;
  const checksums = (
    <p class={styles['checksums']} role="status">
      <span>
        <small>stored</small> <code>{hex(stored, 8)}</code>
      </span>
      <span>
        <small>computed</small> <code class={isValid ? '' : 'bad'}>{hex(computed, 8)}</code>
      </span>
      <b class={isValid ? 'fine' : 'bad'}>{isValid ? '✓ equal' : '✕ not equal, rejected'}</b>
    </p>
  );
  return (
    <>
      <Annotated bytes={bytes} fields={batch.fields} edits={edited} aboveFields={checksums}>
        <Experiments experiments={edited.experiments} edits={edited} />
      </Annotated>
      {batch.unpacked !== null && (
        <Annotated
          bytes={fromBase64(batch.unpacked.bytes)}
          fields={batch.unpacked.fields}
          aboveFields={<h2>The records, unpacked</h2>}
        />
      )}
    </>
  );
}

interface AnnotatedProps {
  readonly bytes: Uint8Array;
  readonly fields: readonly BatchField[];
  readonly edits?: BitEdits;
  readonly aboveFields: ComponentChildren;
  /** Shown below the bytes. */
  readonly children?: ComponentChildren;
}

function Annotated({ bytes, fields, edits, aboveFields, children }: AnnotatedProps) {
  const [highlighted, setHighlighted] = useState<BatchField | null>(null);
  const row = (field: BatchField) => {
    const { name, from, to, group, text } = field;
    const flipped = edits?.flipped.find((position) => position >= from && position < to);
    const highlight = () => setHighlighted(field);
    return (
      <tr
        key={from}
        data-group={group}
        data-flipped={flipped !== undefined}
        data-highlighted={field === highlighted}
        onPointerEnter={highlight}
        onFocusIn={highlight}
      >
        <th scope="row">{name}</th>
        <td class="quiet">{rangeText(from, to - 1)}</td>
        <td>{flipped === undefined ? text : `was ${text}`}</td>
        <td>
          {edits !== undefined && (
            <button
              type="button"
              class="link"
              aria-label={`${flipped === undefined ? 'Flip a bit of' : 'Undo the change of'} ${name}`}
              onClick={() => edits.flip(flipped ?? to - 1)}
            >
              {flipped === undefined ? 'flip' : 'undo'}
            </button>
          )}
        </td>
      </tr>
    );
  };
  return (
    <div class={`ruled ${styles['annotated']}`} onPointerLeave={() => setHighlighted(null)}>
      <div>
        <HexView bytes={bytes} fields={fields} edits={edits} highlighted={highlighted} onHighlight={setHighlighted} />
        {children}
      </div>
      <div>
        {aboveFields}
        <table class={`rows ${styles['fields']}`} aria-label="Fields with their positions and values">
          <tbody>{fields.map(row)}</tbody>
        </table>
      </div>
    </div>
  );
}

function Experiments({
  experiments,
  edits,
}: {
  readonly experiments: readonly Experiment[];
  readonly edits: BitEdits;
}) {
  const verdict = (isValid: boolean | null) =>
    isValid === null ? (
      <td class="quiet">has no epoch</td>
    ) : (
      <td class={isValid ? 'fine' : 'bad'}>{isValid ? '✓ still right' : '✕ wrong'}</td>
    );
  return (
    <div class={styles['experiments']}>
      <Scrolls label="Experiments">
        <table class="rows">
          <thead>
            <tr>
              <th>change</th>
              <th>Kafka's checksum</th>
              <th colSpan={2}>simple format: one CRC-32 over everything</th>
            </tr>
          </thead>
          <tbody>
            {experiments.map(({ position, change, isValid, isValidInSimpleFormat }) => (
              <tr key={position}>
                <th scope="row">{change}</th>
                {verdict(isValid)}
                {verdict(isValidInSimpleFormat)}
                <td class="num">
                  <button type="button" class="button small" onClick={() => edits.flip(position)}>
                    {edits.flipped.includes(position) ? 'Undo' : 'Try'}
                  </button>
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </Scrolls>
      <p class="quiet">
        The checksum does not cover the offset and the epoch, so a broker can write both into a batch without touching
        the rest. Click any byte to flip its lowest bit. Only this page's copy changes.
      </p>
    </div>
  );
}
