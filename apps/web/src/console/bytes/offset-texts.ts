/** What the pages say about one offset of a log. Pure. */
import type { Absence, BatchCopy, StoredBatch } from '@seatlog/view-contracts';
import { brokersText } from '../cluster/cluster-texts.ts';

export function absenceText(absence: Absence, offset: number): string {
  return {
    compacted: `Compaction has removed record ${offset}`,
    deleted: `Record ${offset} has been deleted`,
    unwritten: `Offset ${offset} has no committed record yet`,
  }[absence];
}

/** `copies` are those that can be compared, and `shown` is the one on the page. */
export function findingOf(shown: BatchCopy, copies: readonly BatchCopy[], offset: number): string {
  const holders = copies.filter(({ batch }) => batch !== null);
  if (shown.batch === null) {
    const { absence, brokerId } = shown;
    if (absence === undefined || (absence !== 'compacted' && holders.length > 0))
      return `Record ${offset} can't be read from broker ${brokerId}`;
    return `${absenceText(absence, offset)}${holders.length > 0 ? ` from broker ${brokerId}` : ''}`;
  }
  if (new Set(copies.flatMap(({ batch }) => (batch === null ? [] : identityOf(batch)))).size > 1)
    return `The disks disagree about record ${offset}`;
  if (shown.batch.isMarker) return `Offset ${offset} is the marker of a transaction, which consumers skip`;
  if (holders.length === copies.length) return `The checksum of record ${offset} is right`;
  const compacted = copies.filter((copy) => copy.batch === null && copy.absence === 'compacted');
  if (compacted.length > 0) return `${absenceText('compacted', offset)} from ${namesOf(compacted)} so far`;
  return `Record ${offset} can be read only from ${namesOf(holders)}`;
}

/** Each replica is compacted at its own time, so the batches around the same record can differ. */
function identityOf(batch: StoredBatch): string {
  const { bytes, fields } = batch.unpacked ?? batch;
  const decoded = atob(bytes);
  const own = fields.filter(({ name }) => name === 'key' || name === 'value');
  return JSON.stringify([batch.leaderEpoch, ...own.map(({ from, to }) => decoded.slice(from, to))]);
}

function namesOf(copies: readonly BatchCopy[]): string {
  return brokersText(copies.map(({ brokerId }) => brokerId));
}
