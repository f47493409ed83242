import type { TailRow, TopicSetting } from '@seatlog/view-contracts';
import { useRoute } from 'preact-iso/router';
import { useState } from 'preact/hooks';
import { preciseTime, sizeText } from '../cluster/cluster-texts.ts';
import { Figure, StaleNotice, usePause, Waiting } from '../cluster/live.tsx';
import { bytesPath, groupPath, partitionPath } from '../cluster/paths.ts';
import { Section, Table } from '../cluster/table.tsx';
import styles from '../cluster/tables.module.css';
import { offsetsIn, readersOf, useCluster } from '../cluster/use-cluster.ts';
import { FailureMessage, Page } from '../page.tsx';
import { usePolled } from '../../page/use-polled.ts';
import { countOf } from '../../page/formats.ts';
import { useSubject } from '../../stream/use-subject.ts';
import { RecordBrowser } from './record-browser.tsx';

const SETTINGS_MS = 10_000;
const MAIN_SETTINGS = ['cleanup.policy', 'min.insync.replicas', 'retention.ms', 'segment.bytes'];
const SOURCES: Readonly<Record<string, string>> = { DYNAMIC_TOPIC_CONFIG: 'topic', DEFAULT_CONFIG: 'default' };

export default function TopicPage() {
  const { topic = '' } = useRoute().params;
  const [{ cluster, groups, error, rateOf, tail }, pauseButton] = usePause({
    ...useCluster(),
    tail: useSubject<readonly TailRow[]>(`tail/${topic}`),
  });
  const [isLive, setLive] = useState(true);
  const partitions = cluster?.partitions.filter((one) => one.topic === topic) ?? [];
  if (partitions.length === 0) return <Waiting error={tail.error ?? error} />;
  const readers = readersOf(groups, topic);
  return (
    <Page
      title={topic}
      where={
        <>
          <a href="/topics">Topics</a>
          <span class="mono">{topic}</span>
        </>
      }
      actions={pauseButton}
      heading={`${topic} spans ${countOf(offsetsIn(partitions), 'offset')} in ${countOf(partitions.length, 'partition')}`}
      lead="Records with the same key go to the same partition, and stay in order there. Open a partition to watch its replicas."
    >
      <div class={styles['columns']}>
        <Section title="Partitions">
          <Table
            label="Partitions"
            columns={['partition', 'leader', 'in sync', '#log start', '#high watermark', '#per second', '#size']}
          >
            {partitions.map((one) => (
              <tr key={one.partition}>
                <th scope="row">
                  <a href={partitionPath(one)}>partition {one.partition}</a>
                </th>
                <td>{one.leader === null ? <b class="bad">none</b> : `broker ${one.leader}`}</td>
                <td>
                  {one.isr.join(', ')}{' '}
                  {one.isr.length < one.replicas.length && <b class="bad">of {one.replicas.length} replicas</b>}
                </td>
                <td class="num quiet">{one.logStartOffset}</td>
                <td class="num">{one.highWatermark}</td>
                <td class="num">
                  <Figure value={rateOf([one])} />
                </td>
                <td class="num">{sizeText(one.sizeBytes)}</td>
              </tr>
            ))}
          </Table>
        </Section>
        <div class={styles['stack']}>
          <Section title="Consumer groups">
            {readers.length === 0 ? (
              <p class="quiet">No group reads this topic.</p>
            ) : (
              <Table label="Consumer groups" columns={['group', '#members', '#lag']}>
                {readers.map(({ groupId, members, lag }) => (
                  <tr key={groupId}>
                    <th scope="row">
                      <a href={groupPath(groupId)}>{groupId}</a>
                    </th>
                    <td class="num">{members.length}</td>
                    <td class="num">
                      <Figure value={lag} />
                    </td>
                  </tr>
                ))}
              </Table>
            )}
          </Section>
          <Settings topic={topic} />
        </div>
      </div>
      <StaleNotice error={tail.error ?? error} />
      <Section title="Records">
        <div>
          <div class="choice" role="group" aria-label="View of the records">
            <button type="button" aria-pressed={isLive} onClick={() => setLive(true)}>
              Live
            </button>
            <button type="button" aria-pressed={!isLive} onClick={() => setLive(false)}>
              Read and search
            </button>
          </div>
        </div>
        {isLive ? (
          tail.value !== null && <Tail topic={topic} rows={tail.value} />
        ) : (
          <RecordBrowser key={topic} topic={topic} />
        )}
      </Section>
    </Page>
  );
}

function Settings({ topic }: { readonly topic: string }) {
  const { value, failure } = usePolled<readonly TopicSetting[]>(`/api/topics/${topic}/configs`, SETTINGS_MS);
  const { main = [], other = [] } = Object.groupBy(value ?? [], ({ name, source }) =>
    MAIN_SETTINGS.includes(name) || SOURCES[source] === 'topic' ? 'main' : 'other',
  );
  const table = (label: string, settings: readonly TopicSetting[]) => (
    <Table label={label} columns={['name', '#value', '#source']}>
      {settings.map(({ name, value, source }) => (
        <tr key={name}>
          <th scope="row">
            <code>{name}</code>
          </th>
          <td class="num">{value}</td>
          <td class="num quiet">{SOURCES[source] ?? 'broker'}</td>
        </tr>
      ))}
    </Table>
  );
  return (
    <Section title="Settings">
      {value === null ? <FailureMessage failure={failure} /> : table('Settings', main)}
      {other.length > 0 && (
        <details>
          <summary class="quiet">{other.length} more</summary>
          {table('More settings', other)}
        </details>
      )}
    </Section>
  );
}

function Tail({ topic, rows }: { readonly topic: string; readonly rows: readonly TailRow[] }) {
  if (rows.length === 0) return <p class="quiet">Records appear here as soon as they are committed.</p>;
  return (
    <Table label="Latest records" columns={['time', '#partition', '#offset', 'key', 'value']}>
      {rows.map((row) => {
        const path = bytesPath({ topic, partition: row.partition }, row.offset);
        return (
          <tr key={path}>
            <td class="quiet">
              <code>{preciseTime(row.at)}</code>
            </td>
            <td class="num">{row.partition}</td>
            <td class="num">
              <a href={path}>{row.offset}</a>
            </td>
            {row.type === 'skipped' ? (
              <td colSpan={2}>
                <b>{countOf(row.count, 'offset')} skipped</b>, starting at this one
              </td>
            ) : (
              <>
                <td>
                  <code>{row.key}</code>
                </td>
                <td class={`quiet ${styles['shortened']}`}>{row.value}</td>
              </>
            )}
          </tr>
        );
      })}
    </Table>
  );
}
