/** An edit is based on one revision of its event. If somebody else changes the event, the organiser chooses a version. */
import type { EventPreview, StoredEvent } from '@seatlog/contracts';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Bases } from './draft.ts';
import styles from './new-event.module.css';

export interface Conflict {
  readonly before: Bases[string];
  readonly stored: StoredEvent;
  /** Bases the edit on the stored event, so that applying it replaces the other change. */
  readonly accept: () => void;
}

export interface Based {
  readonly bases: Bases;
  readonly conflict: Conflict | null;
  readonly forget: () => void;
}

export function useBases(initial: Bases, preview: EventPreview | null): Based {
  const [bases, setBases] = useState(initial);
  const { eventId = '', outcome } = preview?.dryRun ?? {};
  const stored = preview?.stored ?? null;
  const before = Object.hasOwn(bases, eventId) ? bases[eventId] : undefined;
  const accept = (): void => setBases((others) => (stored === null ? others : { ...others, [eventId]: stored }));
  const conflict =
    stored !== null && before !== undefined && before.revision !== stored.revision && outcome !== 'unchanged'
      ? { before, stored, accept }
      : null;
  useLayoutEffect(() => {
    if (conflict === null) accept();
  }, [stored]);
  return { bases, conflict, forget: () => setBases({}) };
}

interface ConflictProps {
  readonly conflict: Conflict;
  readonly onDiscard: () => void;
  readonly onAccept: () => void;
}

export function ConflictMessage({ conflict: { before, stored }, onDiscard, onAccept }: ConflictProps) {
  const { summary: earlier = stored.summary } = before;
  const lists = Object.entries({
    'It was': earlier.filter((line) => !stored.summary.includes(line)),
    'It is': stored.summary.filter((line) => !earlier.includes(line)),
  }).filter(([, lines]) => lines.length > 0);
  return (
    <div class={`message alarm ${styles['conflict']}`} role="alert">
      <p>
        Somebody has changed this event since you opened it. Your edit is not applied, and it is still in the editor.
      </p>
      {lists.map(([title, lines]) => (
        <div key={title}>
          <b>{title}</b>
          <ul>
            {lines.map((line) => (
              <li key={line}>{line}</li>
            ))}
          </ul>
        </div>
      ))}
      <p>Your version would undo that change. The list below shows all that it would do to the event as it is.</p>
      <div class={styles['row']}>
        <button type="button" class="button" onClick={onDiscard}>
          Discard my version
        </button>
        <button type="button" class="button" onClick={onAccept}>
          Continue with my version
        </button>
      </div>
    </div>
  );
}
