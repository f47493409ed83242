/** Changes of one bit that show what the checksum covers. Pure. */
import type { BatchField } from '@seatlog/view-contracts';
import { formatMoney } from '../../page/formats.ts';
import { checksumsOf, flipBits, simpleChecksum } from './checksums.ts';

const LAST_BYTE_OF_OFFSET = 7;
const LAST_BYTE_OF_EPOCH = 15;

export interface Experiment {
  readonly position: number;
  readonly change: string;
  /** Completes "One flipped bit". */
  readonly effect: string;
  readonly isValid: boolean;
  /** Null if the simple format has no such field. */
  readonly isValidInSimpleFormat: boolean | null;
}

export function experimentsOf(batch: Uint8Array, fields: readonly BatchField[]): readonly Experiment[] {
  const view = new DataView(batch.buffer, batch.byteOffset);
  const offset = view.getBigInt64(0);
  const epoch = view.getInt32(12);
  const value = fields.find(({ group }) => group === 'value');
  const changes = [
    ...(value === undefined ? [] : [valueChange(batch, value)]),
    {
      position: LAST_BYTE_OF_OFFSET,
      change: `Base offset ${offset} becomes ${offset ^ 1n}`,
      effect: 'changes the base offset',
    },
    {
      position: LAST_BYTE_OF_EPOCH,
      change: `Leader epoch ${epoch} becomes ${epoch ^ 1}`,
      effect: 'changes the leader epoch',
    },
  ];
  return changes.map((change) => {
    const changed = flipBits(batch, [change.position]);
    const { stored, computed } = checksumsOf(changed);
    const isSame = simpleChecksum(changed, fields) === simpleChecksum(batch, fields);
    return {
      ...change,
      isValid: stored === computed,
      isValidInSimpleFormat: change.position === LAST_BYTE_OF_EPOCH ? null : isSame,
    };
  });
}

/** Changes the first digit of the price, if the value has one. */
function valueChange(batch: Uint8Array, { from, to }: BatchField) {
  const price = /(?<="amount":)(\d)(\d*),"currency":"([A-Z]{3})"/.exec(
    new TextDecoder('latin1').decode(batch.subarray(from, to)),
  );
  const position = from + (price?.index ?? 0);
  const bits = (flip: number) => ((batch[position] ?? 0) ^ flip).toString(2).padStart(8, '0');
  if (price === null)
    return {
      position,
      change: `Flip one bit of the value: ${bits(0)} becomes ${bits(1)}`,
      effect: 'changes the value',
    };
  const [, first, rest, currency = ''] = price;
  const digit = Number(first);
  const money = (flip: number) => formatMoney({ amount: Number(`${digit ^ flip}${rest}`), currency });
  return {
    position,
    change: `Flip one bit of the price: ${bits(0)} is ${digit}, ${bits(1)} is ${digit ^ 1}`,
    effect: `makes the ${money(0)} seat cost ${money(1)}`,
  };
}
