/** The generated parts of the pages with figures, by the names in their comments. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describeMachine, fingerprint, markdownTable, medianAndRange } from '@seatlog/load-tests';
import { repositoryRoot } from '@seatlog/local-stack';
import { KAFKA_VERSION } from '../kafka/kafka-tools.ts';
import { median, percent, thousands } from '../runner/report.ts';
import { ARRIVAL_SECONDS, type FigureName, KAFKA_ROWS, type Result, type Results } from './measurements.ts';

type Row = readonly string[];
type Format = (value: number) => string;
type Blocks = Readonly<Partial<Record<FigureName, (result: Result) => string>>>;

const wholeSeconds: Format = (ms) => thousands(ms / 1000);
const seconds: Format = (ms) => (ms / 1000).toFixed(ms < 1000 ? 2 : 1);
const ratio: Format = (value) => value.toFixed(2);

/** The README has only the main figures. Their ranges and conditions are in the tables. */
const HEADLINE: Blocks = {
  sale: saleSentences,
  spike: spikeSentences,
  failover: failoverSentence,
  kafka: kafkaSentences,
  reading: (reading) =>
    `Reading is the worst case, at **${typical(reading, 'consume rateRatio', ratio)} times** Kafka's throughput.`,
};
const TABLES: Blocks = {
  sale: saleBlock,
  spike: spikeBlock,
  kafka: kafkaBlock,
  reading: (reading) => rowsBesideKafka(reading, { consume: 'reading 1 KiB' }),
  failover: failoverBlock,
  followers: followersBlock,
};
export const PAGES: Readonly<Record<string, Blocks>> = { 'README.md': HEADLINE, 'docs/performance.md': TABLES };

export function writePages(results: Results): void {
  for (const [page, blocks] of Object.entries(PAGES)) {
    const file = path.join(repositoryRoot, page);
    writeFileSync(file, fillBlocks(readFileSync(file, 'utf8'), blocks, results));
  }
}

/** A block without runs keeps its text, so each figure can be measured on its own. */
export function fillBlocks(page: string, blocks: Blocks, results: Results): string {
  return textsOf(blocks, results).reduce((text, [name, block]) => {
    const pattern = new RegExp(`(?<=<!-- figures: ${name} -->\\n)[^]*?(?=<!-- end -->)`);
    if (!pattern.test(text)) throw new Error(`The page has no block "${name}"`);
    return text.replace(pattern, () => `${block}\n`);
  }, page);
}

export const headline = (results: Results): string => joinBlocks(HEADLINE, results);
export const tables = (results: Results): string => joinBlocks(TABLES, results);

function joinBlocks(blocks: Blocks, results: Results): string {
  return textsOf(blocks, results)
    .map(([, text]) => text)
    .join('\n\n');
}

function textsOf(blocks: Blocks, results: Results): (readonly [name: string, text: string])[] {
  return Object.entries(blocks).flatMap(([name, write]) => {
    const result = results[name as FigureName];
    return result === undefined ? [] : [[name, write(result)] as const];
  });
}

function saleSentences(sale: Result): string {
  return `**A whole sale.** ${typical(sale, 'fans')} fans arrive within ${ARRIVAL_SECONDS} s, and all ${typical(sale, 'seats')} seats are **sold after ${typical(sale, 'soldOutMs', wholeSeconds)} s**, none of them twice.
99 % of the buyers have their tickets within ${typical(sale, 'payToTicketP99Ms', seconds)} s of pressing Pay.`;
}

/** A median of the runs that sold out would hide the others. */
function spikeSentences(spike: Result): string {
  const unsold = Math.max(...valuesOf(spike, 'unsoldSeats'));
  const end =
    unsold === 0
      ? `The hall is **sold out after ${typical(spike, 'soldOutMs', wholeSeconds)} s**`
      : `Up to **${thousands(unsold)} of them stay unsold**`;
  const failed = Math.round(median(valuesOf(spike, 'failedBuyers')));
  const who = failed === 0 ? 'no buyer fails' : `${thousands(failed)} ${failed === 1 ? 'buyer fails' : 'buyers fail'}`;
  const inMost = failed === 0 && valuesOf(spike, 'failedBuyers').some(Boolean) ? ' in most runs' : '';
  return `**A spike.** ${typical(spike, 'buyers')} buyers who retry arrive within ${typical(spike, 'seconds')} s for ${typical(spike, 'seats')} seats. ${end}, and ${who}${inMost}.`;
}

function failoverSentence(failover: Result): string {
  return `**A crash.** After one of three brokers is killed, writes **pause for ${typical(failover, 'pauseMs', seconds)} s**. With Apache Kafka, they pause for ${typical(failover, 'peerPauseMs', seconds)} s.`;
}

function kafkaSentences(kafka: Result): string {
  const share = (name: string): string => typical(kafka, name, percent);
  return `**The broker.** Three brokers that sync each batch, as the shop's do, write **${typical(kafka, 'synced rateRatio', ratio)} times** as fast as three nodes of
Apache Kafka ${KAFKA_VERSION} on the same cores. They use ${share('synced memoryRatio')} of its memory, and ${share('single-synced cpuRatio')} of its CPU time for single small records.`;
}

function saleBlock(sale: Result): string {
  const row = (label: string, name: string, format?: Format): Row => [label, figure(sale, name, format)];
  return withMethod(sale, [
    ['', 'one broker'],
    row('fans', 'fans'),
    row('seats', 'seats'),
    row('sold out after, s', 'soldOutMs', wholeSeconds),
    row('orders per second in mid-sale', 'pacePerSecond'),
    row('p99 of a page, s', 'pageP99Ms', seconds),
    row('p99 of a place in the queue, s', 'placeP99Ms', seconds),
    row('p99 from Pay to the ticket, s', 'payToTicketP99Ms', seconds),
    row('fans who saw an error', 'errorFans'),
    ['runs that missed a threshold', String(sale.runs.filter((run) => run['missedThreshold'] === 1).length)],
  ]);
}

function spikeBlock(spike: Result): string {
  const row = (label: string, name: string, format?: Format): Row => [label, figure(spike, name, format)];
  return withMethod(spike, [
    ['', 'one broker'],
    row('buyers', 'buyers'),
    row('seats', 'seats'),
    row('sold out after, s', 'soldOutMs', wholeSeconds),
    row('unsold seats', 'unsoldSeats'),
    row('buyers who failed', 'failedBuyers'),
    row('buyers whom the generator could not send', 'dropped'),
    row('median wait for a ticket, s', 'confirmP50Ms', seconds),
    row('median wait of the others, s', 'turnedAwayP50Ms', seconds),
    row('requests per buyer', 'requestsPerBuyer', ratio),
  ]);
}

function kafkaBlock(kafka: Result): string {
  return `While they write and sync, Seatlog's nodes use ${typical(kafka, 'synced memory')} MiB of memory, and those of Kafka ${KAFKA_VERSION} use ${typical(kafka, 'synced peerMemory')} MiB.

${rowsBesideKafka(kafka, KAFKA_ROWS)}`;
}

function rowsBesideKafka(kafka: Result, rows: Readonly<Record<string, string>>): string {
  const table = withMethod(kafka, [
    [
      'work',
      'records per second',
      "times Kafka's",
      'CPU time per record, µs',
      "times Kafka's",
      'rounds of the warm-up',
    ],
    ...Object.entries(rows).map(([row, label]) => [
      label,
      figure(kafka, `${row} rate`),
      figure(kafka, `${row} rateRatio`, ratio),
      figure(kafka, `${row} cpuMicros`, (micros) => micros.toPrecision(3)),
      figure(kafka, `${row} cpuRatio`, ratio),
      figure(kafka, `${row} warmUpRounds`),
    ]),
  ]);
  const cold = Object.entries(rows)
    .filter(([row]) => valuesOf(kafka, `${row} isWarm`).includes(0))
    .map(([, label]) => `"${label}"`);
  const caveat = `Kafka had not finished warming up for ${cold.join(' and ')}, which favours Seatlog.`;
  return cold.length === 0 ? table : `${caveat}\n\n${table}`;
}

function failoverBlock(failover: Result): string {
  return withMethod(failover, [
    ['', 'Seatlog', `Kafka ${KAFKA_VERSION}`],
    ['longest pause, s', figure(failover, 'pauseMs', seconds), figure(failover, 'peerPauseMs', seconds)],
  ]);
}

function followersBlock(followers: Result): string {
  const row = (label: string, name: string): Row => [
    label,
    figure(followers, `few${name}`, ratio),
    figure(followers, `many${name}`, ratio),
  ];
  return withMethod(followers, [
    ['CPU time', '6 partitions', '1,000 partitions'],
    row('a record in the three brokers, ms', 'Brokers'),
    row('a record in the producer and the consumer, ms', 'Client'),
    row('an idle broker, % of a core', 'Idle'),
  ]);
}

/** Returns the median. */
function typical(result: Result, name: string, format: Format = thousands): string {
  return format(median(valuesOf(result, name)));
}

/** Returns the median, and the range if the runs differ. */
function figure(result: Result, name: string, format: Format = thousands): string {
  const values = valuesOf(result, name);
  if (values.length === 0) return 'not measured';
  const [middle, low, high] = medianAndRange(values).map(format);
  return `${middle}${low === high ? '' : ` (${low}–${high})`}`;
}

function valuesOf({ runs }: Result, name: string): number[] {
  return runs.flatMap((run) => run[name] ?? []);
}

function withMethod({ command, runs }: Result, rows: readonly Row[]): string {
  const count = runs.length === 1 ? 'A single run' : `The median and the range of ${runs.length} runs`;
  return [markdownTable(rows), '', `${count} on ${describeMachine(fingerprint())}:`, '', '```', command, '```'].join(
    '\n',
  );
}
