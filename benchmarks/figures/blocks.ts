/** The generated parts of the pages with figures, by the names in their comments. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describeMachine, FAN_STEPS, fingerprint, markdownTable, medianAndRange } from '@seatlog/load-tests';
import { repositoryRoot } from '@seatlog/local-stack';
import { KAFKA_VERSION } from '../kafka/kafka-tools.ts';
import { median, percent, thousands } from '../runner/report.ts';
import { ARRIVAL_SECONDS, type FigureName, type Result, type Results } from './measurements.ts';

type Row = readonly string[];
type Format = (value: number) => string;
type Blocks = Readonly<Partial<Record<FigureName, (result: Result) => string>>>;

const wholeSeconds: Format = (ms) => thousands(ms / 1000);
const seconds: Format = (ms) => (ms / 1000).toFixed(1);
const ratio: Format = (value) => value.toFixed(2);

/** A seller that accepts this share of the buyers is limited by the load, and not by its speed. */
const KEEPS_UP = 0.95;

const HEADLINE: Blocks = { sale: saleSentences, spike: spikeSentences, kafka: kafkaSentences };
const TABLES: Blocks = {
  sale: (sale) => saleBlock(sale, 'one broker'),
  compose: (sale) => saleBlock(sale, 'in Compose'),
  crowd: crowdBlock,
  spike: spikeBlock,
  kafka: kafkaBlock,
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
  return `**A whole sale.** ${figure(sale, 'fans')} fans arrive within ${ARRIVAL_SECONDS} s, and then queue, choose seats and pay. All ${figure(sale, 'seats')} seats are
**sold after ${figure(sale, 'soldOutMs', wholeSeconds, ' s**', ` s in ${sale.runs.length} runs`)}, and none is sold twice. The shop and the fans share ${fingerprint().cores} cores.
99 % of the buyers have their tickets within **${figure(sale, 'payToTicketP99Ms', seconds, ' s**')} of pressing Pay. For comparison, a
rehearsal allows ${wholeSeconds(FAN_STEPS.order.maxMs)} s for the payment alone.`;
}

function spikeSentences(spike: Result): string {
  const [rate = NaN, own = NaN, best = NaN] = ['rate', 'ownAccepted', 'peerBest'].map((name) =>
    median(valuesOf(spike, name)),
  );
  // A ratio to a peer that was not at its limit would flatter the shop.
  const verdict =
    best >= KEEPS_UP * rate
      ? 'and so keeps up with the buyers'
      : `so the shop reaches ${percent(own / best)} of its rate`;
  return `**A spike.** ${thousands(rate)} buyers per second order without pages or a queue. The shop accepts
**${figure(spike, 'ownAccepted', thousands, ' orders per second**', ` in ${spike.runs.length} runs`)}. The [minimal sale](examples/minimal-sale/README.md) gets the same
load in turns. It accepts **${thousands(best)}** in its best run, ${verdict}.
The minimal sale does less: it has no prices, sessions, seat map, mails or refunds, and it only notes each payment in
its memory, while the shop calls a simulated provider over HTTP.`;
}

function kafkaSentences(kafka: Result): string {
  const speed = (name: string, note?: string): string => `**${figure(kafka, name, ratio, ' times**', note)}`;
  const isWarm = kafka.runs.every((run) => run['readIsWarm'] === 1 && run['writeIsWarm'] === 1);
  const caveat = isWarm ? '' : '\nThis comparison favours Seatlog, because Kafka had not finished warming up.';
  return `**The broker.** Three brokers read ${speed('readRatio', ` in ${kafka.runs.length} runs`)} and write ${speed('writeRatio')} as fast
as three nodes of Apache Kafka ${KAFKA_VERSION} in their best round. Neither system waits for the disk.${caveat}`;
}

function saleBlock(sale: Result, title: string): string {
  const row = (label: string, name: string, format?: Format): Row => [label, figure(sale, name, format)];
  return withMethod(sale, [
    ['', title],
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

function crowdBlock(crowd: Result): string {
  return withMethod(crowd, [
    ['buyers per second', figure(crowd, 'rate')],
    ['accepted orders per second', figure(crowd, 'acceptedPerSecond')],
    ['p99 from the planned arrival of a buyer until accepted, s', figure(crowd, 'acceptP99Ms', seconds)],
    ['p99 from sending the order until confirmed, s', figure(crowd, 'confirmP99Ms', seconds)],
    ['buyers without a response', figure(crowd, 'unservedBuyers')],
  ]);
}

function spikeBlock(spike: Result): string {
  const row = (label: string, name: string, format?: Format): Row => [
    label,
    figure(spike, `own${name}`, format),
    figure(spike, `peer${name}`, format),
  ];
  const table = withMethod(spike, [
    [`${figure(spike, 'rate')} buyers per second`, 'the shop', 'the minimal sale'],
    row('accepted orders per second', 'Accepted'),
    row('p99 until a buyer is accepted or refused, s', 'P99Ms', seconds),
    row('buyers without a response', 'Unserved'),
  ]);
  return `For comparison, one generator sends such crowds to the shop and to the [minimal sale](../examples/minimal-sale/README.md)
in turns. Here, both use the same three brokers, PostgreSQL and Redis. A turn ends when its payments are captured.

${table}`;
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

/** Returns the median with its unit, and the range with its note if the runs differ. */
function figure(result: Result, name: string, format: Format = thousands, unit = '', note = ''): string {
  const values = valuesOf(result, name);
  if (values.length === 0) return 'not measured';
  const [middle, low, high] = medianAndRange(values).map(format);
  return `${middle}${unit}${low === high ? '' : ` (${low}–${high}${note})`}`;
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
