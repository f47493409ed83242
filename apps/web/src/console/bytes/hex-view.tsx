import type { BatchField } from '@seatlog/view-contracts';
import { useState } from 'preact/hooks';
import { rangeText } from '../cluster/cluster-texts.ts';
import { Scrolls } from '../page.tsx';
import styles from './bytes.module.css';
import { COVERED_FROM, CRC_POSITION, hex } from './checksums.ts';

const COLUMNS = 24;
const PAGE_BYTES = 32 * COLUMNS;
/** Pixels. */
const CELL = 22;
const ROW = 20;
const LEFT = 52;
const TOP = 24;
const RIGHT = LEFT + COLUMNS * CELL;
const LETTER = 8.4;

interface HexViewProps {
  readonly bytes: Uint8Array;
  readonly fields: readonly BatchField[];
  /** Is outlined, and decides which part of a long batch is shown. */
  readonly highlighted: BatchField | null;
  readonly onHighlight: (field: BatchField | null) => void;
  /** Absent for bytes without a checksum. */
  readonly edits?: BitEdits | undefined;
}

export interface BitEdits {
  readonly flipped: readonly number[];
  readonly isValid: boolean;
  readonly flip: (position: number) => void;
}

export function HexView({ bytes, fields, highlighted, onHighlight, edits }: HexViewProps) {
  const [paged, setPaged] = useState(0);
  const isElsewhere = highlighted !== null && (highlighted.to <= paged || highlighted.from >= paged + PAGE_BYTES);
  const start = isElsewhere
    ? Math.max(
        0,
        Math.min(
          highlighted.from - (highlighted.from % COLUMNS),
          Math.ceil((bytes.length - PAGE_BYTES) / COLUMNS) * COLUMNS,
        ),
      )
    : paged;
  const end = Math.min(bytes.length, start + PAGE_BYTES);
  const x = (position: number) => LEFT + (position % COLUMNS) * CELL;
  const y = (position: number) => TOP + Math.floor((position - start) / COLUMNS) * ROW;
  const covered = Math.max(start, COVERED_FROM);
  const outline = `M${x(covered)} ${TOP}H${RIGHT}V${y(end - 1)}H${x(end - 1) + CELL}v${ROW}H${LEFT}V${TOP + ROW}H${x(covered)}z`;
  const cell = (field: BatchField, position: number) => {
    const byte = bytes[position] ?? 0;
    const before = Number(position === field.from);
    const after = Number(position === field.to - 1);
    return (
      <g key={position} data-flipped={edits?.flipped.includes(position)} onClick={() => edits?.flip(position)}>
        <rect x={x(position) + before} y={y(position) + 1} width={CELL - before - after} height={ROW - 2} />
        <text x={x(position) + 3} y={y(position) + 14.5}>
          {hex(byte, 2)}
        </text>
        <text class={styles['letter']} x={RIGHT + 16 + (position % COLUMNS) * LETTER} y={y(position) + 14.5}>
          {byte > 31 && byte < 127 ? String.fromCharCode(byte) : '·'}
        </text>
      </g>
    );
  };
  const turnTo = (position: number) => {
    onHighlight(null);
    setPaged(position < bytes.length ? Math.max(0, position) : start);
  };
  return (
    <div>
      <Scrolls label={edits === undefined ? 'Unpacked bytes' : 'Bytes'}>
        <svg
          class={styles['hex']}
          width="800"
          height={y(end - 1) + ROW + 2}
          viewBox={`0 0 800 ${y(end - 1) + ROW + 2}`}
          role="img"
          aria-label="The list of fields describes these bytes"
        >
          {range(0, Math.ceil((end - start) / COLUMNS)).map((row) => (
            <text key={row} class="code" y={TOP + row * ROW + 14.5}>
              {start + row * COLUMNS}
            </text>
          ))}
          {fields.map((field) => (
            <g
              key={field.from}
              data-group={field.group}
              data-highlighted={field === highlighted}
              onPointerEnter={() => {
                setPaged(start);
                onHighlight(field);
              }}
              onPointerLeave={() => onHighlight(null)}
            >
              {range(Math.max(start, field.from), Math.min(end, field.to)).map((position) => cell(field, position))}
            </g>
          ))}
          {edits !== undefined && (
            <path d={outline} fill="none" stroke={edits.isValid ? 'var(--ink)' : 'var(--accent)'} stroke-width="2" />
          )}
          {edits !== undefined && start === 0 && (
            <>
              <text x={LEFT} y="14">
                not covered by the checksum
              </text>
              <text x={x(CRC_POSITION)} y="14" class="strong">
                checksum
              </text>
              <text x={x(COVERED_FROM)} y="14">
                of all bytes in the outline
              </text>
            </>
          )}
        </svg>
      </Scrolls>
      {bytes.length > PAGE_BYTES && (
        <p class="quiet">
          Bytes {rangeText(start, end - 1)} of {bytes.length}{' '}
          <button type="button" class="button plain small" onClick={() => turnTo(start - PAGE_BYTES)}>
            Earlier bytes
          </button>
          <button type="button" class="button plain small" onClick={() => turnTo(end)}>
            Later bytes
          </button>
        </p>
      )}
    </div>
  );
}

const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index);
