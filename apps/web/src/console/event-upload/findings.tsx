import type { EventOutcome, EventPreview, UploadProblem } from '@seatlog/contracts';
import styles from './new-event.module.css';

/** A setting that is still to be filled in, which is no mistake in a proposal. */
export function isBlank({ message }: UploadProblem): boolean {
  return / is missing$|^the category .* has no price;/.test(message);
}

export function Findings({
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

export function Changes({ dryRun: { outcome, changes } }: { readonly dryRun: EventOutcome }) {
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
