import type { EventMove, EventOutcome, EventPreview, EventUpload, UploadedFile } from '@seatlog/contracts';
import { performanceWithZone } from '@seatlog/seating-plans';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { FailureMessage, Loading, Page } from '../page.tsx';
import { useAction } from '../use-action.ts';
import { saveFile } from '../../page/download.ts';
import { countOf } from '../../page/formats.ts';
import { isRefusal, type Reply, sendRequest } from '../../page/http.ts';
import { HallPreview } from '../../seat-map/hall-preview.tsx';
import { Dialog } from '../../theme/dialog.tsx';
import { saveDraft } from './draft.ts';
import { Changes, Findings, isBlank } from './findings.tsx';
import styles from './new-event.module.css';
import { withFiles, withId } from './with-files.ts';

const MAX_UPLOAD_MIB = 16;
/** The preview follows the typing after this pause. */
const TYPING_MS = 500;
const HOW_TO_ADD =
  'Choose an event file with its plan and its logo, or only a pretix seating plan or a CSV list of seats.';
const HOW_TO_CHANGE = 'Edit the event file, or download the seat list, correct it, and choose it again.';

interface EventEditorProps {
  /** Of the event that was opened for a change. */
  readonly eventId: string | undefined;
  readonly initial: EventUpload;
  readonly isDraft: boolean;
  readonly onDiscard: () => void;
}

export function EventEditor({ eventId, initial, isDraft, onDiscard }: EventEditorProps) {
  const [upload, setUpload] = useState(initial);
  const [fileProblem, setFileProblem] = useState<string | null>(null);
  const [applied, setApplied] = useState<{ upload: EventUpload; result: EventOutcome } | null>(null);
  const previewed = usePreview(upload);
  const { reply, isCurrent } = previewed;
  const action = useAction(upload);
  const editor = useRef<HTMLTextAreaElement>(null);
  const [opened] = useState(isDraft ? null : initial);
  const hasDraft = upload !== opened && upload !== applied?.upload;
  useLayoutEffect(() => saveDraft(eventId, hasDraft ? upload : null), [eventId, hasDraft, upload]);
  if (reply === null) return <Loading />;
  if (!reply.ok && (reply.status === 401 || reply.status === 403)) return <Loading failure={reply} />;

  const preview = reply.ok ? reply.value : null;
  const text = upload.text ?? preview?.eventFile.text ?? '';
  const fileName = preview?.eventFile.name ?? 'event.yaml';
  const result = applied?.upload === upload ? applied.result : null;
  const choose = async (chosen: readonly File[]) => {
    if (chosen.length === 0) return;
    const isTooLarge = chosen.reduce((sum, { size }) => sum + size, 0) > MAX_UPLOAD_MIB * 2 ** 20;
    const files = isTooLarge ? null : await Promise.all(chosen.map(readFile)).catch(() => null);
    const problem = isTooLarge
      ? `The files are larger than ${MAX_UPLOAD_MIB} MiB. Use the command seatlog events apply.`
      : "The files can't be read.";
    setFileProblem(files === null ? problem : null);
    if (files === null) return;
    // After a proposal has become an event, a plan begins the next event.
    const isDone =
      preview?.eventFile.isProposed === true &&
      applied?.result.outcome === 'created' &&
      text.includes(applied.result.eventId);
    setUpload((current) => withFiles(current, files, { shownText: text, isDone }));
  };
  const apply = async () => {
    const outcome = await action.post<EventOutcome>('/api/events', { ...upload, text });
    if (outcome !== null) setApplied({ upload, result: outcome });
  };

  return (
    <Page
      title="Add or change an event"
      heading={headingOf(preview, result)}
      lead={`${eventId === undefined ? HOW_TO_ADD : HOW_TO_CHANGE} Nothing changes until you press the button.`}
      actions={
        hasDraft && (
          <button type="button" class="button small" onClick={onDiscard}>
            Discard the draft
          </button>
        )
      }
    >
      <div
        class={styles['columns']}
        onDragOver={(event) => event.dataTransfer?.types.includes('Files') && event.preventDefault()}
        onDrop={(event) => {
          if (!event.dataTransfer?.files.length) return;
          event.preventDefault();
          void choose([...event.dataTransfer.files]);
        }}
      >
        <div>
          <div class={styles['row']}>
            <label class={`button ${styles['choose']}`}>
              Choose files
              <input
                class="sr-only"
                type="file"
                multiple
                onChange={({ currentTarget }) => {
                  void choose([...(currentTarget.files ?? [])]);
                  // Lets the same file be chosen again after a correction.
                  currentTarget.value = '';
                }}
              />
            </label>
            {upload.files.length === 0 && <span class="quiet">or drop them here</span>}
            {upload.files
              .filter(({ name }) => name !== fileName)
              .map((file) => (
                <button key={file.name} type="button" class="link" title="Download" onClick={() => save(file)}>
                  {file.name}
                </button>
              ))}
          </div>
          {fileProblem !== null && (
            <p class="message alarm" role="alert">
              {fileProblem}
            </p>
          )}
          <div class={styles['row']}>
            <label for="event-file">
              <b>{fileName}</b>
            </label>
            <a href={`data:text/yaml;charset=utf-8,${encodeURIComponent(text.toWellFormed())}`} download={fileName}>
              Download
            </a>
          </div>
          <textarea
            id="event-file"
            ref={editor}
            class="field mono"
            rows={24}
            wrap="off"
            spellcheck={false}
            value={text}
            onInput={({ currentTarget }) => setUpload({ ...upload, text: currentTarget.value })}
          />
        </div>
        <div aria-busy={!isCurrent}>
          <Submit
            preview={preview}
            result={result}
            isReady={isCurrent && !action.isInFlight}
            onApply={() => void apply()}
            onChangeTwin={(from, to) => setUpload({ ...upload, text: withId(text, from, to) })}
          />
          <FailureMessage failure={reply.ok ? action.failure : reply} />
          <Outcome previewed={previewed} onShowLine={(line) => selectLine(editor.current, line)} />
        </div>
      </div>
    </Page>
  );
}

interface OutcomeProps {
  readonly previewed: Previewed;
  readonly onShowLine: (line: number) => void;
}

function Outcome({ previewed: { reply, isCurrent, retry }, onShowLine }: OutcomeProps) {
  if (reply?.ok) {
    const { plan, dryRun } = reply.value;
    return (
      <>
        <Findings preview={reply.value} onShowLine={onShowLine} />
        {dryRun !== null && dryRun.outcome !== 'created' && !dryRun.twinId && <Changes dryRun={dryRun} />}
        {plan !== null && <HallPreview plan={plan} />}
        {dryRun?.outcome === 'created' && <Changes dryRun={dryRun} />}
      </>
    );
  }
  if (reply === null || isRefusal(reply)) return null;
  return (
    <div class={styles['row']}>
      <button type="button" class="button" disabled={!isCurrent} onClick={retry}>
        Try again
      </button>
    </div>
  );
}

interface SubmitProps {
  readonly preview: EventPreview | null;
  readonly result: EventOutcome | null;
  readonly isReady: boolean;
  readonly onApply: () => void;
  readonly onChangeTwin: (eventId: string, twinId: string) => void;
}

function Submit({ preview, result, isReady, onApply, onChangeTwin }: SubmitProps) {
  const { eventId = '', outcome, move, twinId } = preview?.dryRun ?? {};
  const [isAsking, setAsking] = useState(false);
  const canApply = isReady && (outcome === 'created' || outcome === 'changed');
  return (
    <div class={styles['row']} role="status">
      {result === null && twinId !== undefined && (
        <button type="button" class="button" disabled={!isReady} onClick={() => onChangeTwin(eventId, twinId)}>
          Change {twinId} instead
        </button>
      )}
      {result === null && twinId === undefined && (
        <button
          type="button"
          class="button main"
          disabled={!canApply}
          onClick={move === undefined ? onApply : () => setAsking(true)}
        >
          {outcome === 'created' || outcome === undefined ? 'Put on sale' : 'Apply the changes'}
        </button>
      )}
      {result !== null && (
        <>
          <a class="button main" href={`/shop?event=${result.eventId}`} target="_blank" rel="noreferrer">
            Open it in the shop
          </a>
          <a href={`/sale?event=${result.eventId}`}>Watch its sale</a>
          {result.outcome === 'created' && <a href={`/sale/new?event=${result.eventId}`}>Change it</a>}
        </>
      )}
      {isAsking && move !== undefined && preview?.plan && (
        <MoveDialog
          performance={performanceWithZone(preview.plan)}
          move={move}
          onApply={onApply}
          onClose={() => setAsking(false)}
        />
      )}
    </div>
  );
}

interface MoveDialogProps {
  /** As it is after the move. */
  readonly performance: string;
  readonly move: EventMove;
  readonly onApply: () => void;
  readonly onClose: () => void;
}

function MoveDialog({ performance, move: { orders, notified, hasNewDate }, onApply, onClose }: MoveDialogProps) {
  const confirm = () => {
    onClose();
    onApply();
  };
  return (
    <Dialog title={`Move an event with ${countOf(orders, 'order')}?`} onClose={onClose}>
      <p>
        After the move: <b>{performance}</b>
      </p>
      <p>
        This sends a mail to {countOf(notified, 'buyer')}, which cannot be undone.
        {orders > notified && ` The shop cannot reach ${countOf(orders - notified, 'buyer')} without an address.`}
        {hasNewDate && ' All buyers can then cancel for at least 14 days, or until the new start if that is sooner.'}
      </p>
      <div class="actions">
        <button type="button" class="button main" onClick={confirm}>
          Move and send
        </button>
        <button type="button" class="button" data-focus onClick={onClose}>
          Change nothing
        </button>
      </div>
    </Dialog>
  );
}

interface Previewed {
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

function headingOf(preview: EventPreview | null, result: EventOutcome | null): string {
  if (preview === null) return "The files can't be checked";
  const { problems, dryRun, plan } = preview;
  const name = plan && performanceWithZone(plan);
  if (result !== null) return `${name} is ${result.outcome === 'created' ? 'in the shop' : 'changed'}`;
  const mistakes = problems.filter((problem) => !preview.eventFile.isProposed || !isBlank(problem));
  if (dryRun === null)
    return mistakes.length === 0 ? 'Fill in the event file' : `The files have ${countOf(mistakes.length, 'problem')}`;
  if (dryRun.twinId !== undefined) return `${name} would be on sale twice`;
  return {
    created: `${name} would go on sale with ${countOf(dryRun.seats, 'seat')}`,
    changed: `${name} would have ${countOf(dryRun.changes.length, 'change')}`,
    unchanged: `${name} would not change`,
    refused: `${name} can't be changed like this`,
  }[dryRun.outcome];
}

/** Sends the bytes, because a browser would replace what is not UTF-8 without a word. */
async function readFile(file: File): Promise<UploadedFile> {
  const url = await new Promise<string>((resolve, reject) => {
    const reader = new FileReader();
    reader.addEventListener('load', () => resolve(reader.result as string));
    reader.addEventListener('error', () => reject(new Error('cannot read the file')));
    reader.readAsDataURL(file);
  });
  return { name: file.name, base64: url.split(';base64,')[1] ?? '' };
}

function save({ name, base64 }: UploadedFile): void {
  saveFile(new Blob([Uint8Array.from(atob(base64), (char) => char.charCodeAt(0))]), name);
}

function selectLine(editor: HTMLTextAreaElement | null, line: number): void {
  const lines = editor?.value.split('\n') ?? [];
  const start = lines.slice(0, line - 1).reduce((offset, { length }) => offset + length + 1, 0);
  const content = lines[line - 1] ?? '';
  const end = start + content.length;
  // In a blank, typing must add the value, and not replace the name of the setting.
  editor?.setSelectionRange(content.endsWith(': ') ? end : start, end);
  editor?.focus();
}
