import type { PartitionView } from '@seatlog/view-contracts';
import { useRoute } from 'preact-iso/router';
import { sizeText } from '../cluster/cluster-texts.ts';
import { usePause, Waiting } from '../cluster/live.tsx';
import { PartitionLinks, useReplicaChoice } from '../cluster/replica-choice.tsx';
import { sumOf } from '../cluster/use-cluster.ts';
import { FailureMessage, Page } from '../page.tsx';
import { countOf } from '../../page/formats.ts';
import { useSubject } from '../../stream/use-subject.ts';
import { Lookup } from './lookup.tsx';
import { SegmentFiles, useSegments } from './segment-files.tsx';

export default function SegmentsPage() {
  const { topic = '', partition } = useRoute().params;
  const name = { topic, partition: Number(partition) };
  const { value: view, error } = useSubject<PartitionView>(`partition/${topic}/${partition}`);
  const [replica, choice] = useReplicaChoice(view?.replicas.map(({ brokerId }) => brokerId) ?? [], view?.leader);
  const [{ value: segments, failure }, pauseButton] = usePause(useSegments(name, replica), replica);
  if (replica === undefined || (segments === null && failure === null)) return <Waiting error={error} />;
  const frame = {
    title: `Segments of ${topic}-${partition}`,
    where: (
      <>
        <PartitionLinks name={name} />
        <b>segments</b>
      </>
    ),
    actions: (
      <>
        {choice}
        {pauseButton}
      </>
    ),
  };
  if (segments === null)
    return <Page {...frame} heading="The segments are not available" lead={failure?.problem?.detail} />;
  return (
    <Page
      {...frame}
      heading={`The log is ${countOf(segments.length, 'file')} with ${sizeText(sumOf(segments, ({ sizeBytes }) => sizeBytes))}`}
      lead="Records are only appended to the last file, the active segment. Each segment has a sparse index from offsets to positions."
    >
      <FailureMessage failure={failure} />
      <SegmentFiles segments={segments} />
      <Lookup name={name} replica={replica} segments={segments} />
    </Page>
  );
}
