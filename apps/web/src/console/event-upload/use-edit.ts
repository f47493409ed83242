/** The state of the editor: the files, their preview, the revisions that they are based on, and the draft in the tab. */
import type { EventOutcome, EventPreview, EventUpload } from '@seatlog/contracts';
import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { type Reply, sendRequest } from '../../page/http.ts';
import { type Based, useBases } from './conflict.tsx';
import { type Draft, saveDraft } from './draft.ts';

/** The preview follows the typing after this pause. */
const TYPING_MS = 500;

interface Edit extends Based {
  readonly upload: EventUpload;
  readonly setUpload: (change: EventUpload | ((current: EventUpload) => EventUpload)) => void;
  readonly previewed: Previewed;
  readonly preview: EventPreview | null;
  /** Null unless this upload has been applied. */
  readonly result: EventOutcome | null;
  readonly setResult: (result: EventOutcome) => void;
  readonly hasDraft: boolean;
}

export function useEdit(eventId: string | undefined, initial: Draft, isDraft: boolean): Edit {
  const [{ bases: savedBases, ...first }] = useState(initial);
  const [upload, setUpload] = useState<EventUpload>(first);
  const [opened] = useState(isDraft ? null : upload);
  const [applied, setApplied] = useState<{ upload: EventUpload; result: EventOutcome } | null>(null);
  const previewed = usePreview(upload);
  const { reply, isCurrent } = previewed;
  const preview = reply?.ok ? reply.value : null;
  const openedBases = eventId === undefined ? {} : { [eventId]: { revision: first.revision ?? 0 } };
  const based = useBases(savedBases ?? openedBases, preview);
  const { bases } = based;
  const result = applied?.upload === upload ? applied.result : null;
  const hasDraft = upload !== opened && result === null;
  useLayoutEffect(() => saveDraft(eventId, hasDraft ? { ...upload, bases } : null), [eventId, hasDraft, upload, bases]);
  useLayoutEffect(() => {
    if (isCurrent && preview?.eventFile.isAdapted)
      setUpload({ ...upload, text: preview.eventFile.text, formerPlan: undefined });
  }, [isCurrent, preview]);
  const setResult = (outcome: EventOutcome): void => setApplied({ upload, result: outcome });
  return { ...based, upload, setUpload, previewed, preview, result, setResult, hasDraft };
}

export interface Previewed {
  readonly reply: Reply<EventPreview> | null;
  readonly isCurrent: boolean;
  readonly retry: () => void;
}

function usePreview(upload: EventUpload): Previewed {
  const [attempt, setAttempt] = useState(0);
  const [latest, setLatest] = useState<{ upload: EventUpload; attempt: number; reply: Reply<EventPreview> } | null>(
    null,
  );
  useEffect(() => {
    let isWanted = true;
    const load = async () => {
      const reply = await sendRequest<EventPreview>('/api/events/preview', { method: 'POST', body: upload });
      if (isWanted) setLatest({ upload, attempt, reply });
    };
    const timer = setTimeout(() => void load(), upload.text === undefined ? 0 : TYPING_MS);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [upload, attempt]);
  const isCurrent = latest?.upload === upload && latest.attempt === attempt;
  return { reply: latest?.reply ?? null, isCurrent, retry: () => setAttempt(attempt + 1) };
}
