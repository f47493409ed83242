/** The generated parts of the pages with figures, by the names in their comments. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describeMachine, fingerprint, medianAndRange } from '@seatlog/load-tests';
import { repositoryRoot } from '@seatlog/local-stack';
import { KAFKA_VERSION } from '../kafka/kafka-tools.ts';
import { thousands } from '../runner/report.ts';
import { ARRIVAL_SECONDS, type Result, type Results } from './measurements.ts';

type Row = readonly string[];
type Format = (value: number) => string;

const wholeSeconds: Format = (ms) => thousands(ms / 1000);
const seconds: Format = (ms) => (ms / 1000).toFixed(1);
const ratio: Format = (value) => value.toFixed(2);

/** A block without runs is undefined, and keeps its text. */
const PAGES: Readonly<Record<string, Readonly<Record<string, (results: Results) => string | undefined>>>> = {
  'README.md': { headline: (results) => results.sale && headline(results) },
  'docs/performance.md': {
    sale: ({ sale }) => sale && saleBlock(sale),
    crowd: ({ crowd }) => crowd && crowdBlock(crowd),
    kafka: ({ kafka }) => kafka && kafkaBlock(kafka),
    followers: ({ followers }) => followers && followersBlock(followers),
  },
};

export function writePages(results: Results): void {
  for (const [page, blocks] of Object.entries(PAGES)) {
    const file = path.join(repositoryRoot, page);
    let text = readFileSync(file, 'utf8');
    for (const [name, write] of Object.entries(blocks)) {
      const pattern = new RegExp(`(?<=<!-- figures: ${name} -->\\n)[^]*?(?=<!-- end -->)`);
      if (!pattern.test(text)) throw new Error(`${page} has no block "${name}"`);
      const block = write(results);
      if (block !== undefined) text = text.replace(pattern, () => `${block}\n`);
    }
    writeFileSync(file, text);
  }
}

export function headline({ sale, crowd, kafka, compose }: Results): string {
  const soldOut = (result: Result | undefined): string =>
    `${figure(result, 'fans')} fans arrive in ${ARRIVAL_SECONDS} s. All ${figure(result, 'seats')} seats are **sold after ${figure(result, 'soldOutMs', wholeSeconds, ' s**')}, and none is sold twice.${describeMisses(result)}`;
  const speed = (name: string): string => `**${figure(kafka, name, ratio, ' times**')}`;
  // A Kafka that is still compiling its code would flatter Seatlog.
  const isKafkaWarm = kafka?.runs.every((run) => run['readIsWarm'] === 1 && run['writeIsWarm'] === 1);
  const rows = [
    [sale, soldOut(sale)],
    [
      crowd,
      `Without pages or a queue, the shop accepts **${figure(crowd, 'acceptedPerSecond', thousands, ' orders per second**')}.`,
    ],
    [
      isKafkaWarm ? kafka : undefined,
      `The broker reads ${speed('readRatio')} and writes ${speed('writeRatio')} as fast as Apache Kafka in its best round.`,
    ],
    [compose, `In Compose, ${soldOut(compose)}`],
  ] as const;
  return markdownTable([
    [`median (range) on ${fingerprint().cores} cores that all processes share`, 'runs', 'command'],
    ...rows.flatMap(([result, text]) =>
      result === undefined ? [] : [[text, String(result.runs.length), `\`${result.command}\``]],
    ),
  ]);
}

function describeMisses(sale: Result | undefined): string {
  const misses = countMisses(sale);
  return misses === 0 ? '' : ` ${misses} of the runs missed a [threshold](docs/performance.md#a-whole-sale).`;
}

function countMisses(sale: Result | undefined): number {
  return sale?.runs.filter((run) => run['missedThreshold'] === 1).length ?? 0;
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
    ['runs that missed a threshold', String(countMisses(sale))],
  ]);
}

function crowdBlock(crowd: Result): string {
  return withMethod(crowd, [
    ['buyers per second', figure(crowd, 'rate')],
    ['accepted orders per second', figure(crowd, 'acceptedPerSecond')],
    ['p99 from the planned arrival of a buyer until accepted, s', figure(crowd, 'acceptP99Ms', seconds)],
    ['p99 from sending the order until confirmed, s', figure(crowd, 'confirmP99Ms', seconds)],
    ['buyers without a response', figure(crowd, 'unservedBuyers')],
  ]);
}

function kafkaBlock(kafka: Result): string {
  const row = (label: string, name: string, format?: Format): Row => [
    label,
    figure(kafka, `read${name}`, format),
    figure(kafka, `write${name}`, format),
  ];
  return withMethod(kafka, [
    ['', 'reading', 'writing'],
    row('Seatlog, records per second', 'Own'),
    row(`Kafka ${KAFKA_VERSION}, records per second`, 'Peer'),
    row("Kafka's best round", 'PeerBest'),
    row("Seatlog's rate, relative to that round", 'Ratio', ratio),
    row("Seatlog's CPU time, relative to Kafka's lowest", 'CpuRatio', ratio),
    row("compilers, % of Kafka's CPU time", 'CompilerPercent'),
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

/** Returns the median with its unit, and the range if the runs differ. */
function figure(result: Result | undefined, name: string, format: Format = thousands, unit = ''): string {
  const values = result?.runs.flatMap((run) => run[name] ?? []) ?? [];
  if (values.length === 0) return 'not measured';
  const [median, low, high] = medianAndRange(values).map(format);
  return `${median}${unit}${low === high ? '' : ` (${low}–${high})`}`;
}

function withMethod({ command, runs }: Result, rows: readonly Row[]): string {
  const count = runs.length === 1 ? 'A single run' : `The median and the range of ${runs.length} runs`;
  return [markdownTable(rows), '', `${count} on ${describeMachine(fingerprint())}:`, '', '```', command, '```'].join(
    '\n',
  );
}

function markdownTable([header = [], ...rows]: readonly Row[]): string {
  return [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
