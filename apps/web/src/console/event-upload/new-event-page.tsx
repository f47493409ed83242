import type {
  EventMove,
  EventOutcome,
  EventPreview,
  EventUpload,
  UploadedFile,
  UploadProblem,
} from '@seatlog/contracts';
import { performanceName } from '@seatlog/seating-plans';
import { useEffect, useRef, useState } from 'preact/hooks';
import { FailureMessage, Loading, Page } from '../page.tsx';
import { useAction } from '../use-action.ts';
import { countOf } from '../../page/formats.ts';
import { type Reply, sendRequest } from '../../page/http.ts';
import { HallPreview } from '../../seat-map/hall-preview.tsx';
import { Dialog } from '../../theme/dialog.tsx';
import styles from './new-event.module.css';
import { withFiles } from './with-files.ts';

const MAX_UPLOAD_MIB = 16;
/** The preview follows the typing after this pause. */
const TYPING_MS = 500;
const { timeZone } = Intl.DateTimeFormat().resolvedOptions();

export default function NewEventPage() {
  const [upload, setUpload] = useState<EventUpload>({ files: [], timeZone });
  const [fileProblem, setFileProblem] = useState<string | null>(null);
  const [applied, setApplied] = useState<{ upload: EventUpload; result: EventOutcome } | null>(null);
  const { reply, isCurrent } = usePreview(upload);
  const action = useAction();
  const editor = useRef<HTMLTextAreaElement>(null);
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
    const isDone = preview?.eventFile.isProposed === true && applied !== null && text.includes(applied.result.eventId);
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
      lead="Choose an event file with its plan and its logo, or only a pretix seating plan or a CSV list of seats. Nothing changes until you press the button."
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
            <span class="quiet">{upload.files.map(({ name }) => name).join(', ') || 'or drop them here'}</span>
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
          <FailureMessage failure={reply.ok ? action.failure : reply} />
          {preview !== null && <Findings preview={preview} onShowLine={(line) => selectLine(editor.current, line)} />}
          {preview?.plan && <HallPreview plan={preview.plan} />}
          {preview?.dryRun && <Changes dryRun={preview.dryRun} />}
          <Submit
            preview={preview}
            result={result}
            isReady={isCurrent && !action.isInFlight}
            onApply={() => void apply()}
          />
        </div>
      </div>
    </Page>
  );
}

interface SubmitProps {
  readonly preview: EventPreview | null;
  readonly result: EventOutcome | null;
  readonly isReady: boolean;
  readonly onApply: () => void;
}

function Submit({ preview, result, isReady, onApply }: SubmitProps) {
  const { outcome, move } = preview?.dryRun ?? {};
  const [isAsking, setAsking] = useState(false);
  const canApply = isReady && (outcome === 'created' || outcome === 'changed');
  return (
    <div class={styles['row']} role="status">
      {result === null ? (
        <button
          type="button"
          class="button main"
          disabled={!canApply}
          onClick={move === undefined ? onApply : () => setAsking(true)}
        >
          {outcome === 'created' || outcome === undefined ? 'Put on sale' : 'Apply the changes'}
        </button>
      ) : (
        <>
          <a class="button main" href={`/shop?event=${result.eventId}`} target="_blank" rel="noreferrer">
            Open it in the shop
          </a>
          <a href={`/sale?event=${result.eventId}`}>Watch its sale</a>
        </>
      )}
      {isAsking && move !== undefined && preview?.plan && (
        <MoveDialog
          performance={performanceName(preview.plan)}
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

function usePreview(upload: EventUpload): { readonly reply: Reply<EventPreview> | null; readonly isCurrent: boolean } {
  const [latest, setLatest] = useState<{ upload: EventUpload; reply: Reply<EventPreview> } | null>(null);
  useEffect(() => {
    let isWanted = true;
    const load = async () => {
      const reply = await sendRequest<EventPreview>('/api/events/preview', { method: 'POST', body: upload });
      if (isWanted) setLatest({ upload, reply });
    };
    const timer = setTimeout(() => void load(), upload.text === undefined ? 0 : TYPING_MS);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [upload]);
  return { reply: latest?.reply ?? null, isCurrent: latest?.upload === upload };
}

function headingOf(preview: EventPreview | null, result: EventOutcome | null): string {
  if (preview === null) return "The files can't be checked";
  const { problems, dryRun, plan } = preview;
  const name = plan && performanceName(plan);
  if (result !== null) return `${name} is ${result.outcome === 'created' ? 'in the shop' : 'changed'}`;
  if (dryRun === null && preview.eventFile.isProposed && problems.every(isBlank)) return 'Fill in the event file';
  if (dryRun === null) return `The files have ${countOf(problems.length, 'problem')}`;
  return {
    created: `${name} would go on sale with ${countOf(dryRun.seats, 'seat')}`,
    changed: `${name} would have ${countOf(dryRun.changes.length, 'change')}`,
    unchanged: `${name} would not change`,
    refused: `${name} can't be changed like this`,
  }[dryRun.outcome];
}

/** A setting that is still to be filled in, which is no mistake in a proposal. */
function isBlank({ message }: UploadProblem): boolean {
  return / is missing$|^the category .* has no price;/.test(message);
}

function Findings({
  preview,
  onShowLine,
}: {
  readonly preview: EventPreview;
  readonly onShowLine: (line: number) => void;
}) {
  const { problems, warnings, dryRun, eventFile } = preview;
  const toItem = ({ file, line, message }: UploadProblem) => (
    <li>
      {file === eventFile.name && line !== null ? (
        <button type="button" class="link" onClick={() => onShowLine(line)}>
          {file}, line {line}
        </button>
      ) : (
        <b>{line === null ? file : `${file}, line ${line}`}</b>
      )}
      : {message}
    </li>
  );
  const toLine = (line: string) => <li class={styles['sentence']}>{line}</li>;
  const blanks = eventFile.isProposed ? problems.filter(isBlank) : [];
  const errors = [
    ...problems.filter((problem) => !blanks.includes(problem)).map(toItem),
    ...(dryRun?.refusals.map(toLine) ?? []),
  ];
  const notes = [...blanks.map(toItem), ...warnings.map(toItem), ...(dryRun?.notes.map(toLine) ?? [])];
  return (
    <>
      {errors.length > 0 && (
        <div class="message alarm" role="alert">
          <ul>{errors}</ul>
        </div>
      )}
      {notes.length > 0 && (
        <div class="message">
          <ul>{notes}</ul>
        </div>
      )}
    </>
  );
}

function Changes({ dryRun: { outcome, changes } }: { readonly dryRun: EventOutcome }) {
  if (changes.length === 0) return null;
  return (
    <section>
      <h2>{outcome === 'created' ? 'The new event' : 'Changes'}</h2>
      <ul>
        {changes.map((change) => (
          <li key={change}>{change}</li>
        ))}
      </ul>
    </section>
  );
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

function selectLine(editor: HTMLTextAreaElement | null, line: number): void {
  const lines = editor?.value.split('\n') ?? [];
  const start = lines.slice(0, line - 1).reduce((offset, { length }) => offset + length + 1, 0);
  const content = lines[line - 1] ?? '';
  const end = start + content.length;
  // In a blank, typing must add the value, and not replace the name of the setting.
  editor?.setSelectionRange(content.endsWith(': ') ? end : start, end);
  editor?.focus();
}
