/** The page for the staff at the door. It is made for a phone. */
import { effect, signal } from '@preact/signals';
import type { DoorCounts, DoorEvent, DoorOrder, Found } from '@seatlog/contracts';
import { performanceName } from '@seatlog/seating-plans';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { csvDecimal, csvName, download } from '../../page/download.ts';
import { formatNumber } from '../../page/formats.ts';
import { SecretForm } from '../../page/secret-form.tsx';
import { rememberSecret } from '../../page/secret-link.ts';
import { usePolled } from '../../page/use-polled.ts';
import { useTitle } from '../../page/use-title.ts';
import { ThemeSwitch } from '../../theme/theme-switch.tsx';
import { SearchedEvents } from '../searched-events.tsx';
import { Camera } from './camera.tsx';
import { NameDialog } from './door-name.tsx';
import styles from './door.module.css';
import { GuestList, SearchProgress } from './guest-list.tsx';
import { ScanOutcomes } from './scan-outcome.tsx';
import { Scanner } from './scanner.ts';
import { type AdmittedTicket, UndoDialog } from './undo-dialog.tsx';
import { SCANNED, useKeyboardScanner } from './use-keyboard-scanner.ts';
import { browserStorage } from '../../page/storage.ts';

const POLL_MS = 15_000;

rememberSecret('seatlog.door-secret');

function remembered(key: string) {
  const value = signal(browserStorage.getItem(key) ?? '');
  effect(() => browserStorage.setItem(key, value.value));
  return value;
}

const chosenEventId = remembered('seatlog.door-event');
const gate = remembered('seatlog.door-name');
const listOrder = remembered('seatlog.door-list-order');

export default function DoorPage() {
  const { value: events, failure } = usePolled<readonly DoorEvent[]>('/door/events', POLL_MS);
  const event = events?.find(({ eventId }) => eventId === chosenEventId.value);
  useTitle(event === undefined ? 'Door' : `Door of ${performanceName(event)}`);
  return (
    <main class={styles['door']}>
      <header>
        <h1>{event?.name ?? 'Door'}</h1>
        <ThemeSwitch />
      </header>
      {failure?.status === 401 ? (
        <>
          <p>{failure.problem?.detail}.</p>
          <SecretForm label="Door secret" variable="DOOR_SECRET" />
        </>
      ) : event === undefined ? (
        <EventChoice events={events} hasFailed={failure !== null} />
      ) : (
        <Door key={event.eventId} event={event} />
      )}
    </main>
  );
}

function EventChoice({
  events,
  hasFailed,
}: {
  readonly events: readonly DoorEvent[] | null;
  readonly hasFailed: boolean;
}) {
  if (events === null)
    return <p role="status">{hasFailed ? 'There is no connection. We keep trying.' : 'Loading …'}</p>;
  return (
    <>
      <p>{events.length === 0 ? 'There is no event to come.' : 'Which event is this door for?'}</p>
      <SearchedEvents events={events} textOf={({ name, when }) => `${name} ${when}`}>
        {(shown) =>
          shown.map(({ eventId, name, when, isCancelled }) => (
            <button
              key={eventId}
              type="button"
              class={`button ${styles['event']}`}
              data-event
              onClick={() => (chosenEventId.value = eventId)}
            >
              <b>{name}</b>
              <small>{when}</small>
              {isCancelled && <small class={styles['cancelled']}>Cancelled</small>}
            </button>
          ))
        }
      </SearchedEvents>
    </>
  );
}

function Door({ event }: { readonly event: DoorEvent }) {
  const url = `/door/events/${event.eventId}`;
  const scanner = useMemo(() => new Scanner(url), [url]);
  const [search, setSearch] = useState('');
  const [hasCamera, setCamera] = useState(false);
  const [problem, setProblem] = useState('');
  const [undoing, setUndoing] = useState<AdmittedTicket | null>(null);
  const [isNaming, setNaming] = useState(false);
  const counts = usePolled<DoorCounts>(url, POLL_MS);
  const found = usePolled<Found<DoorOrder>>(
    search === '' ? null : `${url}/orders?search=${encodeURIComponent(search)}`,
    null,
  );

  const refresh = () => {
    counts.refresh();
    found.refresh();
  };
  const scan = (code: string) => void scanner.scan(code, gate.peek()).then(refresh);
  const scanNext = (code: string) => {
    setSearch('');
    setUndoing(null);
    setNaming(false);
    scan(code);
  };
  useKeyboardScanner(scanNext);
  const enter = (text: string) => {
    if (SCANNED.test(text)) return scanNext(text);
    // Some scanners send a second Enter, which must not remove the result.
    if (text !== '') scanner.clear();
    setSearch(text);
    found.refresh();
  };
  const switchCamera = (isOn: boolean, message = '') => {
    setCamera(isOn);
    setProblem(message);
  };
  const showUndone = () => {
    setUndoing(null);
    scanner.clear();
    refresh();
  };

  return (
    <>
      <p class={styles['when']}>
        {event.when}
        {counts.value !== null && counts.failure === null && (
          <b>{`${formatNumber(counts.value.admitted)} of ${formatNumber(counts.value.sold)} admitted`}</b>
        )}
      </p>
      {event.isCancelled && (
        <p class="message alarm" role="alert">
          This event has been cancelled.
        </p>
      )}
      <ScanOutcomes
        scans={scanner.scans.value}
        timeZone={event.timeZone}
        onRetry={(failed) => void scanner.retry(failed).then(refresh)}
        onUndo={setUndoing}
      />
      {hasCamera && <Camera onCode={scanNext} onFailure={(message) => switchCamera(false, message)} />}
      <button type="button" class={hasCamera ? 'button' : 'button main large'} onClick={() => switchCamera(!hasCamera)}>
        {hasCamera ? 'Stop the camera' : 'Scan with the camera'}
      </button>
      {problem !== '' && (
        <p class="message alarm" role="alert">
          {problem}
        </p>
      )}
      <CodeOrSearch onEnter={enter} />
      {search !== '' && <SearchProgress search={search} found={found} />}
      {found.value !== null && (
        <GuestList
          found={found.value}
          timeZone={event.timeZone}
          onAdmit={(code) => scanner.isSending(code) || scan(code)}
          onUndo={setUndoing}
        />
      )}
      {undoing !== null && (
        <UndoDialog
          eventUrl={url}
          ticket={undoing}
          gate={gate.value}
          timeZone={event.timeZone}
          onUndone={showUndone}
          onClose={() => setUndoing(null)}
        />
      )}
      {isNaming && (
        <NameDialog name={gate.value} onSave={(name) => (gate.value = name)} onClose={() => setNaming(false)} />
      )}
      <Settings event={event} onName={() => setNaming(true)} onProblem={setProblem} />
    </>
  );
}

interface SettingsProps {
  readonly event: DoorEvent;
  readonly onName: () => void;
  readonly onProblem: (text: string) => void;
}

function Settings({ event, onName, onProblem }: SettingsProps) {
  const sort = listOrder.value || 'name';
  const saveList = async () => {
    const isSaved = await download(
      `/door/events/${event.eventId}/list.csv?sort=${sort}&${csvDecimal()}`,
      csvName('door-list', event),
    );
    onProblem(isSaved ? '' : 'The door list could not be loaded. Try again.');
  };
  return (
    <footer>
      <button type="button" class="button" onClick={onName}>
        {gate.value === '' ? 'Name this door\u00a0…' : `Rename ${gate.value}\u00a0…`}
      </button>
      <button type="button" class="button" onClick={() => (chosenEventId.value = '')}>
        Change the event
      </button>
      <label>
        Sort the door list by
        <select class="field" value={sort} onChange={({ currentTarget }) => (listOrder.value = currentTarget.value)}>
          <option value="name">First name</option>
          <option value="surname">Surname</option>
        </select>
      </label>
      <button type="button" class="button" onClick={() => void saveList()}>
        Save the door list
      </button>
    </footer>
  );
}

/** One field for names and for codes that are pasted, or that a scanner enters without key events. */
function CodeOrSearch({ onEnter }: { readonly onEnter: (text: string) => void }) {
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    // The staff can type a name without choosing the field first.
    const takeFocus = ({ key, target, ctrlKey, metaKey }: KeyboardEvent) => {
      if (/^\w$/.test(key) && !ctrlKey && !metaKey && !(target instanceof HTMLInputElement)) input.current?.focus();
    };
    addEventListener('keydown', takeFocus);
    return () => removeEventListener('keydown', takeFocus);
  }, []);
  const submit = (event: Event) => {
    event.preventDefault();
    if (input.current === null) return;
    const text = input.current.value.trim();
    input.current.value = '';
    onEnter(text);
  };
  return (
    <form class={styles['search']} onSubmit={submit}>
      <label>
        Code, name, email or order number
        <input
          ref={input}
          class="field"
          type="search"
          maxLength={200}
          autocomplete="off"
          autocapitalize="none"
          spellcheck={false}
        />
      </label>
      <button type="submit" class="button">
        Check
      </button>
    </form>
  );
}
