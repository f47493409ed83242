import type { ScanResult } from '@seatlog/contracts';
import { formatDateTime } from '../../page/formats.ts';
import { Icon } from '../../theme/icon.tsx';
import styles from './door.module.css';
import type { Scan } from './scanner.ts';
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

function explain({ result, ticket }: ScanResult, timeZone: string): string {
  if (ticket === null) return 'This shop has not issued this code. Search for the name instead.';
  const { admittedAt, gate, eventName, when } = ticket;
  return {
    ADMITTED: '',
    ALREADY_ADMITTED: `Admitted on ${admittedAt === null ? '' : formatDateTime(admittedAt, timeZone)}${gate === '' ? '' : ` at ${gate}`}.`,
    CANCELLED: 'This ticket is no longer valid.',
    RESOLD: 'The seat belongs to a newer ticket.',
    NOT_CONFIRMED: 'The order is still being recorded. Scan it again in a moment.',
    OTHER_EVENT: `This ticket is for ${eventName}, ${when}.`,
    UNKNOWN_CODE: '',
    DISPUTED: 'The card holder has asked the bank for the money back. Send the guest to the organiser.',
  }[result];
}

function admittedTicket(scan: Scan): AdmittedTicket | null {
  if (scan.type !== 'decided' || (scan.result !== 'ADMITTED' && scan.result !== 'ALREADY_ADMITTED')) return null;
  const { admittedAt = null, place = '' } = scan.ticket ?? {};
  return admittedAt === null ? null : { code: scan.request.code, admittedAt, place };
}

interface SharedProps {
  readonly timeZone: string;
  readonly onRetry: (failed: Scan) => void;
  readonly onUndo: (ticket: AdmittedTicket) => void;
}

/** Readable at arm's length, and not by colour alone. Scans that have overlapped share the space. */
export function ScanOutcomes({ scans, ...shared }: SharedProps & { readonly scans: readonly Scan[] }) {
  return (
    <section class={styles['outcomes']} role="status">
      {scans.length === 0 && (
        <div class={styles['outcome']}>
          <h2>Ready to scan</h2>
        </div>
      )}
      {scans.map((scan) => (
        <ScanOutcome key={scan.request.scanId} scan={scan} {...shared} />
      ))}
    </section>
  );
}

function ScanOutcome({ scan, timeZone, onRetry, onUndo }: SharedProps & { readonly scan: Scan }) {
  const admitted = admittedTicket(scan);
  const tone = scan.type !== 'decided' ? scan.type : scan.result === 'ADMITTED' ? 'admitted' : 'refused';
  return (
    <div class={styles['outcome']} data-tone={tone}>
      {scan.type === 'sending' && <h2>Checking …</h2>}
      {scan.type === 'failed' && (
        <>
          <h2>Not checked</h2>
          <p>{scan.failure.problem?.detail ?? 'There is no connection'}. Try again, or use the door list.</p>
          <button type="button" class="button" onClick={() => onRetry(scan)}>
            Try again
          </button>
        </>
      )}
      {scan.type === 'decided' && (
        <>
          <h2>
            <Icon name={tone === 'admitted' ? 'tick' : 'close'} size={32} />
            {TITLES[scan.result]}
          </h2>
          <b>{scan.ticket?.place}</b>
          <p dir="auto" translate={false}>
            {scan.ticket?.name}
          </p>
          {scan.ticket?.simulated && <p class={styles['simulated']}>Test ticket: the payment was simulated</p>}
          <p>{explain(scan, timeZone)}</p>
          {admitted !== null && (
            <button type="button" class="button small" onClick={() => onUndo(admitted)}>
              Undo the admission …
            </button>
          )}
        </>
      )}
    </div>
  );
}
