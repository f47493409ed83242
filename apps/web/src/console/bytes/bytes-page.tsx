import type { BatchCopy, PartitionName, StoredBatch } from '@seatlog/view-contracts';
import { useRoute } from 'preact-iso/router';
import { epochColour, segmentFile } from '../cluster/cluster-texts.ts';
import { bytesPath, partitionApi, partitionPath } from '../cluster/paths.ts';
import { PartitionLinks, useReplicaChoice } from '../cluster/replica-choice.tsx';
import { Loading, Page, type PageProps } from '../page.tsx';
import { usePolled } from '../../page/use-polled.ts';
import { countOf, formatNumber } from '../../page/formats.ts';
import { BatchView, useEditedBatch } from './batch-view.tsx';
import styles from './bytes.module.css';
import { findingOf } from './offset-texts.ts';

export default function BytesPage() {
  const { topic = '', partition, offset: text } = useRoute().params;
  const name: PartitionName = { topic, partition: Number(partition) };
  const offset = Number(text);
  const { value: copies, failure } = usePolled<readonly BatchCopy[]>(
    partitionApi(name, `bytes?offset=${offset}`),
    null,
  );
  const withBatch = copies?.find(({ batch }) => batch !== null);
  const [replica, choice] = useReplicaChoice(copies?.map(({ brokerId }) => brokerId) ?? [], withBatch?.brokerId);
  const copy = copies?.find(({ brokerId }) => brokerId === replica);
  if (copies === null || copy === undefined) return <Loading failure={failure} />;
  const where = (
    <>
      <PartitionLinks name={name} />
      <span>
        offset <b>{offset}</b>
      </span>
      {offset > 0 && <a href={bytesPath(name, offset - 1, replica)}>Previous</a>}
      <a href={bytesPath(name, offset + 1, replica)}>Next</a>
      {copy.batch?.file && (
        <a href={`${partitionPath(name)}/segments?offset=${offset}&replica=${replica}`}>Find it in the index</a>
      )}
    </>
  );
  const frame = { title: `Record ${offset} of ${topic}-${partition}`, where, actions: choice };
  // Kafka's protocol reaches only the leader, so the other replicas are not missing.
  const finding = findingOf(copy, copy.batch?.file === null ? [] : copies, offset);
  if (copy.batch !== null)
    return <Batch key={copy.batch.bytes} frame={frame} batch={copy.batch} copies={copies} finding={finding} />;
  return (
    <Page {...frame} heading={finding} lead={copy.reason}>
      {withBatch !== undefined && <Disks copies={copies} />}
    </Page>
  );
}

interface BatchProps {
  readonly frame: Omit<PageProps, 'heading'>;
  readonly batch: StoredBatch;
  readonly copies: readonly BatchCopy[];
  readonly finding: string;
}

function Batch({ frame, batch, copies, finding }: BatchProps) {
  const edited = useEditedBatch(batch);
  const { flipped, experiments, isValid, bytes } = edited;
  const { file } = batch;
  const differs = file !== null && copies.some((copy) => copy.batch?.bytes !== batch.bytes);
  const heading = () => {
    if (flipped.length === 0 && !isValid) return 'The checksum is wrong, so this batch is corrupt';
    if (flipped.length === 0) return finding;
    const effect = experiments.find(({ position }) => position === flipped[0])?.effect ?? `changes byte ${flipped[0]}`;
    const change = flipped.length === 1 ? `One flipped bit ${effect}` : `${flipped.length} bits are flipped`;
    return `${change}. The checksum ${isValid ? 'is still right' : 'detects it'}.`;
  };
  const lead = (
    <>
      Its batch has <b>{countOf(bytes.length, 'byte')}</b>
      {file === null ? (
        ", as the leader returns it through Kafka's protocol."
      ) : (
        <>
          {!differs && copies.length > 1 && `, the same on all ${copies.length} disks`}:{' '}
          <code>{segmentFile(file.segment)}</code> at position {formatNumber(file.position)}.
        </>
      )}
    </>
  );
  return (
    <Page {...frame} heading={heading()} lead={lead}>
      {differs && <Disks copies={copies} />}
      <BatchView edited={edited} />
    </Page>
  );
}

function Disks({ copies }: { readonly copies: readonly BatchCopy[] }) {
  const valueOf = (batch: StoredBatch) => (batch.unpacked ?? batch).fields.find(({ name }) => name === 'value')?.text;
  return (
    <ul class={styles['disks']} aria-label="Disks">
      {copies.map((copy) => (
        <li key={copy.brokerId} data-price={copy.batch && epochColour(copy.batch.leaderEpoch)}>
          <h2>
            Broker {copy.brokerId}
            {copy.batch && <span> epoch {copy.batch.leaderEpoch}</span>}
          </h2>
          {copy.batch === null ? <p class="quiet">{copy.reason}</p> : <code>{valueOf(copy.batch)}</code>}
        </li>
      ))}
    </ul>
  );
}
