/** The broker level: producers and consumers on a topic, without the ticketing application. */
import { CommandError } from '@seatlog/runtime';
import type { ExternalServices } from '@seatlog/ticketing-stack';
import { configsOf, defaultSettings, type Settings } from '../../run/plan/settings.ts';
import type { Level } from '../../run/runner/subject.ts';
import { MAX_RECORDS } from '../../faults/checks/ledger.ts';
import { brokerFaults, clusterFeatures } from './broker-faults.ts';
import { BrokerSubject } from './broker-subject.ts';
import { MAX_RATE_BYTES } from './generator.ts';
import { FAULT_REQUEST_TIMEOUT_MS } from './load-job.ts';
import { MAX_BATCH_BYTES, sendBytes } from './produce-workload.ts';

const KEYS: readonly Settings['key'][] = ['even', 'zipf', 'one', 'none'];
/** Creating the topic, settling, and reading it again. */
const OVERHEAD_SECONDS = 2;
/** All steps write to one topic, and on a fast machine the last ones reach their limit. */
const CAPACITY_SEARCH_BYTES = 5 * MAX_RATE_BYTES;
const FIRST_STEP_BYTES_PER_SECOND = 10_240_000;

export const brokerLevel: Level = {
  defaults: {},
  figures: [
    'recordsPerBatch',
    'bytesPerRecord',
    'indexBytes',
    'p90Ms',
    'lostMegabytes',
    'unavailableMs',
    'brokerCpuMsPerSecond',
    'brokerMemoryMegabytes',
  ],
  normalize,
  notes,
  estimateSeconds(settings) {
    const failoverSeconds = settings.fault === 'none' ? 0 : settings['session-timeout'] / 1000 + 5;
    return (
      OVERHEAD_SECONDS + settings.partitions / 200 + settings['warm-up'] + Math.max(settings.seconds, failoverSeconds)
    );
  },
  estimateBytes(settings) {
    if (settings.rate === 'auto') return CAPACITY_SEARCH_BYTES;
    return settings.rate === 'max'
      ? MAX_RATE_BYTES
      : recordsOf(settings) * settings['record-bytes'] * settings.replicas;
  },
  firstCapacityStep: (settings) => Math.ceil(FIRST_STEP_BYTES_PER_SECOND / Math.max(512, settings['record-bytes'])),
  createSubject: (context) => new BrokerSubject(context),
};

/** 0 if the rate is not known yet. */
function recordsOf(settings: Settings): number {
  return typeof settings.rate === 'number' ? settings.rate * (settings.seconds + settings['warm-up']) : 0;
}

function normalize(requested: Settings, external: ExternalServices): Settings {
  const replicas = Math.min(requested.replicas, requested.brokers);
  const isRaw = requested.client === 'raw';
  const isIdempotent =
    requested.idempotence === 'on' && requested.acks === 'all' && requested.retries === 'on' && !isRaw;
  const settings: Settings = {
    ...requested,
    replicas,
    'min-isr': Math.min(requested['min-isr'], replicas),
    idempotence: isIdempotent ? 'on' : 'off',
    transactions: isIdempotent && requested.load === 'produce' ? requested.transactions : 'off',
    ...(isRaw ? { retries: 'off', linger: 0, batch: defaultSettings.batch } : {}),
    'replica-distance': requested.brokers === 1 ? 0 : requested['replica-distance'],
    'read-from': replicas === 1 ? 'leader' : requested['read-from'],
    ...(requested.load === 'seek' ? { partitions: 1, groups: 0 } : {}),
  };
  if (!KEYS.includes(settings.key)) {
    throw new CommandError(`--key ${settings.key} is for a sale, with seatlog load. The lab has ${KEYS.join(', ')}.`);
  }
  if (
    brokerFaults(settings).length > 0 &&
    (settings.load === 'seek' || settings.rate === 'max' || settings.rate === 0)
  ) {
    throw new CommandError('A fault needs a steady stream of records. Use --load produce, and --rate auto or above 0.');
  }
  if (recordsOf(settings) > MAX_RECORDS) {
    throw new CommandError(
      `An attempt can have at most ${MAX_RECORDS} records. Use a lower --rate or fewer --seconds.`,
    );
  }
  if (settings['topic.cleanup.policy']?.includes('compact') === true) {
    throw new CommandError('The lab would count compacted records as lost. Remove --topic cleanup.policy.');
  }
  if (isRaw) checkRawClient(settings);
  if (external.brokers !== undefined) checkExternal(settings);
  return settings;
}

function checkRawClient(settings: Settings): void {
  const { acks, key } = settings;
  const unsupported =
    (['fault', 'compression', 'load'] as const).find((name) => settings[name] !== defaultSettings[name]) ??
    ((acks === '0' && 'acks') || (key === 'zipf' && 'key'));
  if (unsupported) throw new CommandError(`--${unsupported} ${settings[unsupported]} needs --client sdk.`);
  if (sendBytes(settings) > MAX_BATCH_BYTES) {
    throw new CommandError('With --client raw, a send is one batch of at most 1 MB. Use a lower --per-send.');
  }
}

function checkExternal(settings: Settings): void {
  const changed = (
    ['brokers', 'client', 'fault', 'load', 'read-from', 'replica-distance', 'session-timeout'] as const
  ).filter((name) => settings[name] !== defaultSettings[name]);
  const [flag] = [
    ...changed.map((name) => `--${name} ${settings[name]}`),
    ...Object.keys(configsOf(settings, 'broker')).map((name) => `--broker ${name}`),
  ];
  if (flag !== undefined)
    throw new CommandError(`${flag} needs brokers that the lab starts. Remove it, or unset BROKERS.`);
}

function notes(cells: readonly Settings[]): readonly string[] {
  const { hasFaults, hasProxies, hasSeparateController } = clusterFeatures(cells);
  const sessions = [...new Set(cells.map((settings) => settings['session-timeout'] / 1000))].join(' or ');
  return [
    cells.some(({ acks }) => acks !== 'all') && 'Idempotence is off with acks=0 and acks=1, because it needs acks=all.',
    cells.some(({ acks }) => acks === '0') && 'With acks=0, a record counts as acknowledged when it has been sent.',
    cells.some(({ transactions }) => transactions === 'on') &&
      'A transaction contains the records that became due during the previous one, and its commit acknowledges them. Transactions need idempotence, and their markers count as batches.',
    cells.some(({ client }) => client === 'raw') &&
      'The raw client sends one batch per request to one partition after another, without keys, idempotence or retries.',
    cells.some(({ rate }) => rate === 'max') &&
      'At the maximum rate, a measurement ends early once it has written 1 GB.',
    hasFaults &&
      `A crash is noticed at once, and a silent broker after the session timeout of ${sessions} s. Requests time out after ${FAULT_REQUEST_TIMEOUT_MS / 1000} s.`,
    hasProxies && 'All traffic goes through proxies, so the speeds cannot be compared with those of other runs.',
    hasSeparateController && 'The controller is a separate process, so faults of brokers do not affect it.',
  ].filter((note) => note !== false);
}
