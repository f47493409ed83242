import { useEffect } from 'preact/hooks';
import { SimulatedTag } from '../simulated.tsx';
import { countOf, formatNumber, formatTime } from '../../page/formats.ts';
import { isStreamConnected } from '../../stream/use-subject.ts';
import { Icon } from '../../theme/icon.tsx';
import styles from './audit-strip.module.css';
import { audit, auditError, auditNow, CHECKS, failedAudit, hasPassed, lostOrders, watchAudit } from './audit.ts';

export function AuditStrip() {
  useEffect(watchAudit, []);
  const latest = audit.value;
  const failed = failedAudit.value;
  const shown = failed ?? latest;
  return (
    <footer class={styles['strip']} data-failed={failed !== null}>
      <div class="wrap">
        <strong aria-live="polite">
          <Verdict />
        </strong>
        {shown !== null &&
          CHECKS.map(({ check, name }) => (
            <a key={check} href={`/sale/audit#${check}`}>
              {name} <b>{formatNumber(shown[check])}</b>
              {shown[check] > 0 && ` (${shown.seats[check][0]}${shown[check] > 1 ? ', …' : ''})`}
            </a>
          ))}
        {latest !== null && (
          <a href="/sale/audit#inFlight">
            waiting <b>{formatNumber(latest.inFlight)}</b>
          </a>
        )}
        <SimulatedTag simulated={latest?.simulated} />
        <span class={styles['end']}>
          {shown !== null && <span>checked at {formatTime(shown.at)}</span>}
          {failed !== null && latest !== null && hasPassed(latest) ? (
            <button type="button" class="link" onClick={() => (failedAudit.value = null)}>
              It passes now. Dismiss
            </button>
          ) : (
            <button type="button" class="link" onClick={() => void auditNow()}>
              Check now
            </button>
          )}
        </span>
      </div>
    </footer>
  );
}

function Verdict() {
  if (failedAudit.value !== null)
    return (
      <span>
        <Icon name="close" /> Audit failed
        {audit.value !== null && hasPassed(audit.value) && ` at ${formatTime(failedAudit.value.at)}`}
      </span>
    );
  if (!isStreamConnected.value) return <span class="bad">The console does not respond. Reconnecting…</span>;
  if (lostOrders.value > 0)
    return (
      <a class="bad" href="/control#lost">
        {countOf(lostOrders.value, 'accepted order was', 'accepted orders were')} lost
      </a>
    );
  if (auditError.value !== null) return <a href="/sale/audit">Audit not available</a>;
  if (audit.value === null) return <span>Auditing…</span>;
  return (
    <span class="fine">
      <Icon name="tick" /> Audit passed
    </span>
  );
}
