/** The audit of the sale, from the console, and ghost buyers for a test event. */
import { useSignal } from '@preact/signals';
import type { Audit, GhostBuyers, GhostCrowd, SeatingPlan } from '@seatlog/contracts';
import { useEffect } from 'preact/hooks';
import { Icon } from '../theme/icon.tsx';
import { countOf, formatNumber } from '../page/formats.ts';
import styles from './ghost-bar.module.css';
import { pause, sendRequest } from '../page/http.ts';
import { usePolled } from '../page/use-polled.ts';
import { settings } from './settings.ts';

const texts = {
  ghosts: 'Ghost buyers',
  perMinute: (count: number) => `${formatNumber(count)} a minute`,
  crowd: 'Send a crowd',
  crowdArrives: 'The crowd is arriving …',
  passed: 'Audit passed',
  failed: 'Audit failed',
  lostOrders: (count: number) => `${countOf(count, 'accepted order')} lost`,
  audit: { oversold: 'oversold', lost: 'skipped', duplicated: 'duplicated', lateRefusals: 'late refusals' },
  notCharged: '(not charged)',
};

const AUDIT_INTERVAL_MS = 5000;
/** The ghost buyers stop by themselves after an hour. */
const RATE_INTERVAL_MS = 60_000;
const CROWD_INTERVAL_MS = 500;
/** Orders a minute at each position of the slider. */
const RATES = [0, 10, 30, 60, 120, 200, 300, 450, 600, 1200, 3000, 6000, 12_000];

interface GhostControlsProps {
  readonly plan: SeatingPlan;
  readonly consoleUrl: string;
}

export function GhostControls({ plan: { eventId, test: isTest = false }, consoleUrl }: GhostControlsProps) {
  const stageUrl = (path: string) => `${consoleUrl}/api/stage/${path}?eventId=${eventId}`;
  return (
    <>
      {isTest ? <GhostRate url={stageUrl('ghosts')} crowdUrl={stageUrl('crowd')} /> : <span />}
      <AuditStrip url={`${consoleUrl}/api/audit/${eventId}`} evidenceUrl={`${consoleUrl}/sale/audit`} />
    </>
  );
}

/** Hidden if the console cannot control ghost buyers. */
function GhostRate({ url, crowdUrl }: { readonly url: string; readonly crowdUrl: string }) {
  const rate = useSignal<number | null>(null);
  const { value: ghosts } = usePolled<GhostBuyers>(url, RATE_INTERVAL_MS);
  useEffect(() => {
    rate.value = ghosts?.perMinute ?? null;
  }, [ghosts, rate]);
  if (rate.value === null) return <span />;
  const perMinute = rate.value;
  return (
    <div class={styles['ghosts']}>
      <label class={styles['rate']}>
        <b>{texts.ghosts}</b>
        <input
          type="range"
          max={RATES.length - 1}
          value={RATES.findLastIndex((value) => value <= perMinute)}
          aria-valuetext={texts.perMinute(perMinute)}
          onInput={({ currentTarget }) => (rate.value = RATES[Number(currentTarget.value)] ?? 0)}
          onChange={() => void sendRequest(url, { method: 'PUT', body: { perMinute: rate.peek() } })}
        />
        <output>{texts.perMinute(perMinute)}</output>
      </label>
      {settings.value?.waitingRoom === true && <CrowdButton url={crowdUrl} />}
    </div>
  );
}

/** Sends enough ghost buyers to open the waiting room, and puts the visitor behind them. */
function CrowdButton({ url }: { readonly url: string }) {
  const isArriving = useSignal(false);
  const send = async () => {
    isArriving.value = true;
    while (isArriving.peek()) {
      const reply = await sendRequest<GhostCrowd>(url, { method: 'PUT' });
      isArriving.value = reply.ok && !reply.value.hasArrived;
      if (reply.ok && reply.value.hasArrived) await queueAtTheEnd(reply.value.eventId);
      else await pause(CROWD_INTERVAL_MS);
    }
  };
  return (
    <button type="button" class="button small" disabled={isArriving} onClick={() => void send()}>
      {isArriving.value ? texts.crowdArrives : texts.crowd}
    </button>
  );
}

/** The visitor was there before the crowd, and so has one of the first places (L16). */
async function queueAtTheEnd(eventId: string): Promise<void> {
  const place = `/waiting-room/${eventId}/place`;
  await sendRequest(place, { method: 'DELETE' });
  await sendRequest(`${place}/renewal`, { method: 'POST' });
  location.assign(`/hall/${eventId}/queue`);
}

interface AuditStripProps {
  readonly url: string;
  /** Page with the evidence for each figure. */
  readonly evidenceUrl: string;
}

function AuditStrip({ url, evidenceUrl }: AuditStripProps) {
  const audit = usePolled<Audit>(url, AUDIT_INTERVAL_MS);
  // An old result must not look like a current one.
  if (audit.value === null || audit.failure !== null) return null;
  const { oversold, lost, duplicated, missingRefunds, lostOrders = 0 } = audit.value;
  const hasFailed = oversold + lost + duplicated + missingRefunds > 0;
  const hasPassed = !hasFailed && lostOrders === 0;
  return (
    <ul class={styles['audit']} data-passed={hasPassed}>
      <li>
        <Icon name={hasPassed ? 'tick' : 'close'} />
        {hasPassed ? texts.passed : hasFailed ? texts.failed : texts.lostOrders(lostOrders)}
      </li>
      {(['oversold', 'lost', 'duplicated', 'lateRefusals'] as const).map((name) => (
        <li key={name}>
          <a href={`${evidenceUrl}#${name}`}>
            {texts.audit[name]} <b>{formatNumber(audit.value?.[name] ?? 0)}</b>
          </a>
          {name === 'lateRefusals' && texts.notCharged}
        </li>
      ))}
    </ul>
  );
}
