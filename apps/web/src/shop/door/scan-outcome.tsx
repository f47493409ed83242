import type { ScanResult } from '@seatlog/contracts';
import { formatDateTime } from '../../page/formats.ts';
import { Icon } from '../../theme/icon.tsx';
import styles from './door.module.css';
import type { ScanState } from './scanner.ts';
import type { AdmittedTicket } from './undo-dialog.tsx';

const TITLES: Readonly<Record<ScanResult['result'], string>> = {
  ADMITTED: 'Admitted',
  ALREADY_ADMITTED: 'Already used',
  CANCELLED: 'Cancelled',
  RESOLD: 'Cancelled and resold',
  NOT_CONFIRMED: 'Not confirmed yet',
  OTHER_EVENT: 'Another event',
  UNKNOWN_CODE: 'Not a ticket',
  DISPUTED: 'Payment disputed',
};

function explain({ result, ticket }: ScanResult): string {
  if (ticket === null) return 'This shop has not issued this code. Search for the name instead.';
  const { admittedAt, gate, eventName, when } = ticket;
  return {
    ADMITTED: '',
    ALREADY_ADMITTED: `Admitted on ${admittedAt === null ? '' : formatDateTime(admittedAt)}${gate === '' ? '' : ` at ${gate}`}.`,
    CANCELLED: 'This ticket is no longer valid.',
    RESOLD: 'The seat belongs to a newer ticket.',
    NOT_CONFIRMED: 'The order is still being recorded. Scan it again in a moment.',
    OTHER_EVENT: `This ticket is for ${eventName}, ${when}.`,
    UNKNOWN_CODE: '',
    DISPUTED: 'The card holder has asked the bank for the money back. Send the guest to the organiser.',
  }[result];
}

function admittedTicket(state: ScanState): AdmittedTicket | null {
  if (state.type !== 'decided' || (state.result !== 'ADMITTED' && state.result !== 'ALREADY_ADMITTED')) return null;
  const { admittedAt = null, place = '' } = state.ticket ?? {};
  return admittedAt === null ? null : { code: state.code, admittedAt, place };
}

/** Readable at arm's length, and not by colour alone. */
export function ScanOutcome({
  state,
  onRetry,
  onUndo,
}: {
  readonly state: ScanState;
  readonly onRetry: (code: string) => void;
  readonly onUndo: (ticket: AdmittedTicket) => void;
}) {
  const admitted = admittedTicket(state);
  const tone = state.type !== 'decided' ? state.type : state.result === 'ADMITTED' ? 'admitted' : 'refused';
  return (
    <section class={styles['outcome']} data-tone={tone} role="status">
      {state.type === 'ready' && <h2>Ready to scan</h2>}
      {state.type === 'sending' && <h2>Checking …</h2>}
      {state.type === 'failed' && (
        <>
          <h2>Not checked</h2>
          <p>{state.failure.problem?.detail ?? 'There is no connection'}. Try again, or use the door list.</p>
          <button type="button" class="button" onClick={() => onRetry(state.code)}>
            Try again
          </button>
        </>
      )}
      {state.type === 'decided' && (
        <>
          <h2>
            <Icon name={tone === 'admitted' ? 'tick' : 'close'} size={32} />
            {TITLES[state.result]}
          </h2>
          <b>{state.ticket?.place}</b>
          <p dir="auto" translate={false}>
            {state.ticket?.name}
          </p>
          {state.ticket?.simulated && <p class={styles['simulated']}>Test ticket: the payment was simulated</p>}
          <p>{explain(state)}</p>
          {admitted !== null && (
            <button type="button" class="button small" onClick={() => onUndo(admitted)}>
              Undo the admission …
            </button>
          )}
        </>
      )}
    </section>
  );
}
