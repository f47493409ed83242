import type { EventUpload } from '@seatlog/contracts';
import { useLocation } from 'preact-iso/router';
import { useEffect, useState } from 'preact/hooks';
import { Loading } from '../page.tsx';
import { type Reply, sendRequest } from '../../page/http.ts';
import { type Draft, readDraft, saveDraft } from './draft.ts';
import { EventEditor } from './event-editor.tsx';

const { timeZone } = Intl.DateTimeFormat().resolvedOptions();

/** Opens the editor with the tab's draft, or else with the files of the event in the query, or else empty. */
export default function NewEventPage() {
  const eventId = useLocation().query['event'];
  const [discarded, setDiscarded] = useState(0);
  const discard = () => {
    saveDraft(eventId, null);
    setDiscarded(discarded + 1);
  };
  return <OpenedEditor key={`${eventId} ${discarded}`} eventId={eventId} onDiscard={discard} />;
}

function OpenedEditor({
  eventId,
  onDiscard,
}: {
  readonly eventId: string | undefined;
  readonly onDiscard: () => void;
}) {
  const [draft] = useState(() => readDraft(eventId));
  const [stored, setStored] = useState<Reply<EventUpload> | null>(null);
  const needsFiles = draft === null && eventId !== undefined;
  useEffect(() => {
    if (needsFiles) void sendRequest<EventUpload>(`/api/events/${encodeURIComponent(eventId)}/files`).then(setStored);
  }, [needsFiles, eventId]);
  if (needsFiles && !stored?.ok) return <Loading failure={stored} />;
  const initial: Draft = draft ?? (stored?.ok ? stored.value : { files: [], timeZone });
  return <EventEditor eventId={eventId} initial={initial} isDraft={draft !== null} onDiscard={onDiscard} />;
}
