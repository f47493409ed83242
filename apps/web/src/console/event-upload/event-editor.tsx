import type { EventOutcome, EventPreview, UploadedFile } from '@seatlog/contracts';
import { performanceWithZone } from '@seatlog/seating-plans';
import type { RefObject } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { FailureMessage, Loading, Page } from '../page.tsx';
import { useAction } from '../use-action.ts';
import { saveFile } from '../../page/download.ts';
import { countOf } from '../../page/formats.ts';
import { isRefusal, type Reply } from '../../page/http.ts';
import { HallPreview } from '../../seat-map/hall-preview.tsx';
import { type Conflict, ConflictMessage } from './conflict.tsx';
import type { Draft } from './draft.ts';
import { Changes, Findings, isBlank } from './findings.tsx';
import styles from './new-event.module.css';
import { NextSteps, Submit } from './submit.tsx';
import { type Previewed, useEdit } from './use-edit.ts';
import { withFiles, withId, withNewId } from './with-files.ts';

const MAX_UPLOAD_MIB = 16;
const HOW_TO_ADD =
  'Choose an event file with its plan and its logo, or only a pretix seating plan or a CSV list of seats.';
const HOW_TO_CHANGE =
  'Edit the event file, or choose a corrected seat list. To change a price, add a line such as “prices: { Stalls: 25 }” with a category or a section.';

interface EventEditorProps {
  /** Of the event that was opened for a change. */
  readonly eventId: string | undefined;
  readonly initial: Draft;
  readonly isDraft: boolean;
  /** Opens the editor again, without a draft. */
  readonly onDiscard: () => void;
}

export function EventEditor({ eventId, initial, isDraft, onDiscard }: EventEditorProps) {
  const { upload, setUpload, previewed, preview, result, setResult, hasDraft, conflict, forget } = useEdit(
    eventId,
    initial,
    isDraft,
  );
  const { reply, isCurrent } = previewed;
  const [fileProblem, setFileProblem] = useState<string | null>(null);
  const action = useAction(upload);
  const editor = useRef<HTMLTextAreaElement>(null);
  if (reply === null) return <Loading />;
  if (!reply.ok && (reply.status === 401 || reply.status === 403)) return <Loading failure={reply} />;

  // Only a preview brings the text of the files. An edit before that would replace the event file with an empty one.
  const loadedText = upload.text ?? preview?.eventFile.text;
  const text = loadedText ?? '';
  const fileName = preview?.eventFile.name ?? 'event.yaml';
  const isChange = eventId !== undefined;
  const isClosed = isChange && (result !== null || isNotLoaded(loadedText, reply));
  const choose = async (chosen: readonly File[]) => {
    if (chosen.length === 0 || isClosed) return;
    const isTooLarge = chosen.reduce((sum, { size }) => sum + size, 0) > MAX_UPLOAD_MIB * 2 ** 20;
    const files = isTooLarge ? null : await Promise.all(chosen.map(readFile)).catch(() => null);
    const problem = isTooLarge
      ? `The files are larger than ${MAX_UPLOAD_MIB} MiB. Use the command seatlog events apply.`
      : "The files can't be read.";
    setFileProblem(files === null ? problem : null);
    if (files === null) return;
    if (result !== null) forget();
    setUpload((current) => withFiles(current, files, { shownText: text, isDone: result !== null, isChange }));
  };
  const apply = async () => {
    const revision = preview?.stored?.revision ?? 0;
    const outcome = await action.post<EventOutcome>('/api/events', { ...upload, text, revision });
    // The next preview shows what a refusal, a lost response or a cancellation of the event has left.
    if (outcome === null || outcome.outcome === 'unchanged') previewed.retry();
    else setResult(outcome);
  };
  const keepOwn = ({ accept }: Conflict) => {
    accept();
    // This also removes the refusal.
    setUpload({ ...upload });
  };

  return (
    <Page
      title="Add or change an event"
      heading={conflict === null ? headingOf(preview, result) : 'The event has been changed meanwhile'}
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
                disabled={isClosed}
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
          <EventFileField
            name={fileName}
            text={loadedText}
            isLocked={result !== null}
            editor={editor}
            onEdit={(edited) => setUpload({ ...upload, text: edited })}
          />
        </div>
        <div aria-busy={!isCurrent}>
          <div class={styles['row']} role="status">
            {result === null ? (
              <Submit
                preview={preview}
                isChange={isChange}
                isReady={isCurrent && !action.isInFlight && conflict === null}
                onApply={() => void apply()}
                onChangeTwin={(from, to) => setUpload({ ...upload, text: withId(text, from, to) })}
              />
            ) : (
              <NextSteps
                result={result}
                onReopen={result.eventId === eventId ? onDiscard : null}
                onCopy={() => setUpload({ ...upload, text: withNewId(text, result.eventId) })}
              />
            )}
          </div>
          {conflict !== null && (
            <ConflictMessage conflict={conflict} onDiscard={onDiscard} onAccept={() => keepOwn(conflict)} />
          )}
          {conflict === null && <FailureMessage failure={reply.ok ? action.failure : reply} />}
          <Outcome previewed={previewed} onShowLine={(line) => selectLine(editor.current, line)} />
        </div>
      </div>
    </Page>
  );
}

/** After a refusal, other files are the remedy, so they can be chosen. */
function isNotLoaded(text: string | undefined, reply: Reply<EventPreview>): boolean {
  return text === undefined && !reply.ok && !isRefusal(reply);
}

interface EventFileFieldProps {
  readonly name: string;
  /** Undefined until it has been loaded. */
  readonly text: string | undefined;
  readonly isLocked: boolean;
  readonly editor: RefObject<HTMLTextAreaElement | null>;
  readonly onEdit: (text: string) => void;
}

function EventFileField({ name, text, isLocked, editor, onEdit }: EventFileFieldProps) {
  return (
    <>
      <div class={styles['row']}>
        <label for="event-file">
          <b>{name}</b>
        </label>
        {text !== undefined && (
          <a href={`data:text/yaml;charset=utf-8,${encodeURIComponent(text.toWellFormed())}`} download={name}>
            Download
          </a>
        )}
      </div>
      <textarea
        id="event-file"
        ref={editor}
        class="field mono"
        rows={24}
        wrap="off"
        spellcheck={false}
        readOnly={isLocked || text === undefined}
        placeholder={text === undefined ? 'The event file has not been loaded.' : undefined}
        value={text ?? ''}
        onInput={({ currentTarget }) => onEdit(currentTarget.value)}
      />
    </>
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
