import type { PartitionView } from '@seatlog/view-contracts';
import { brokersText, capitalize, rangeText } from '../cluster/cluster-texts.ts';
import { bytesPath } from '../cluster/paths.ts';
import { Step, Steps } from '../cluster/steps.tsx';
import { Scrolls } from '../page.tsx';
import { countOf } from '../../page/formats.ts';
import type { EntryOf, Failover } from './failover.ts';
import { leaderOf } from './log-layout.ts';
import styles from './partition-page.module.css';
import { causeTexts } from './partition-texts.ts';

export function FailoverSteps({ view, failover }: { readonly view: PartitionView; readonly failover: Failover }) {
  const { oldLeader, removed, elected, compared, truncated, rejoined } = failover;
  const old = `Broker ${oldLeader.brokerId}`;
  const candidates = view.isr.filter((id) => id !== oldLeader.brokerId);
  const start = leaderOf(view)?.epochs.find(({ epoch }) => epoch === elected?.leaderEpoch)?.startOffset;
  const hasReturned = rejoined !== undefined || truncated !== undefined;
  const waiting =
    oldLeader.status === 'down' && view.controller !== 'unknown'
      ? 'The controller notices a crash at once, because the connections of the broker close.'
      : 'The controller waits for its heartbeat until the session expires.';
  const untouched =
    view.controller === 'unknown' ? "Kafka's protocol does not report truncations." : 'It had nothing to truncate.';
  return (
    <section class={styles['failover']} aria-label="Failover">
      <Steps>
        <Step title={`${old} is fenced`} isDone={removed !== undefined}>
          {removed === undefined
            ? waiting
            : `It has left the in-sync set${removed.cause === null ? '' : `, because ${causeTexts[removed.cause]}`}.`}
        </Step>
        <Step
          title={elected === undefined ? 'A new leader is elected' : `Broker ${elected.leader} is elected`}
          isDone={elected !== undefined}
        >
          {elected !== undefined &&
            `Epoch ${elected.leaderEpoch} begins${start === undefined ? '' : ` at offset ${start}`}, where its log ended.`}
          {elected === undefined &&
            (candidates.length === 0
              ? 'No other replica is in sync.'
              : `${capitalize(brokersText(candidates))} can be elected.`)}
        </Step>
        <Step title={`${old} returns`} isDone={hasReturned}>
          {truncated !== undefined &&
            `It has truncated offsets ${rangeText(truncated.to, truncated.from - 1)} to match the new leader.`}
          {truncated === undefined &&
            (hasReturned ? untouched : 'It will truncate the records that the new leader does not have.')}
        </Step>
      </Steps>
      {compared !== undefined && <Comparison view={view} compared={compared} />}
    </section>
  );
}

function Comparison({
  view,
  compared: { lost, acknowledged },
}: {
  readonly view: PartitionView;
  readonly compared: EntryOf<'compared'>;
}) {
  if (lost.length === 0) {
    return (
      <div>
        <h2 class="fine">✓ No acknowledged record is lost</h2>
        <p class="quiet">
          {acknowledged > 0 &&
            `The console has read back the ${countOf(acknowledged, 'record')} that it had sent successfully. `}
          A send without an acknowledgement is not a loss, because the producer knows that it has to retry.
        </p>
      </div>
    );
  }
  return (
    <div>
      <h2 class="bad">✕ Acknowledged with acks={[...new Set(lost.map(({ acks }) => acks))].join(' and ')}, and lost</h2>
      <Scrolls label="Lost records">
        <ul>
          {lost.map(({ offset, value }) => (
            <li key={offset}>
              <a class="mono" href={bytesPath(view, offset)}>
                {offset}
              </a>{' '}
              <code>{value}</code>
            </li>
          ))}
        </ul>
      </Scrolls>
    </div>
  );
}
