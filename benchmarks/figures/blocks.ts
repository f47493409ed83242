/** The generated parts of the pages with figures, by the names in their comments. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describeMachine, fingerprint } from '@seatlog/load-tests';
import { medianAndRange } from '@seatlog/load-tests/engine/statistics/difference';
import { repositoryRoot } from '@seatlog/local-stack';
import { KAFKA_VERSION } from '../kafka/kafka-tools.ts';
import { thousands } from '../report.ts';
import { ARRIVAL_SECONDS, type Result, type Results } from './measurements.ts';

type Row = readonly string[];
type Format = (value: number) => string;

const wholeSeconds: Format = (ms) => thousands(ms / 1000);
const seconds: Format = (ms) => (ms / 1000).toFixed(1);
const ratio: Format = (value) => value.toFixed(2);

const PAGES: Readonly<Record<string, Readonly<Record<string, (results: Results) => string>>>> = {
  'README.md': { headline },
  'docs/performance.md': {
    machine: () => `Measured on ${describeMachine(fingerprint())}.`,
    sale: saleBlock,
    crowd: crowdBlock,
    kafka: kafkaBlock,
  },
};

export function writePages(results: Results): void {
  for (const [page, blocks] of Object.entries(PAGES)) {
    const file = path.join(repositoryRoot, page);
    let text = readFileSync(file, 'utf8');
    for (const [name, write] of Object.entries(blocks)) {
      const pattern = new RegExp(`(?<=<!-- figures: ${name} -->\\n)[^]*?(?=<!-- end -->)`);
      if (!pattern.test(text)) throw new Error(`${page} has no block "${name}"`);
      text = text.replace(pattern, () => `${write(results)}\n`);
    }
    writeFileSync(file, text);
  }
}

export function headline({ sale, crowd, kafka, compose }: Results): string {
  const soldOut = (result: Result | undefined): string =>
    `${figure(result, 'fans')} fans arrive in ${ARRIVAL_SECONDS} s. All ${figure(result, 'seats')} seats are **sold or in an abandoned basket after ${figure(result, 'allTakenMs', wholeSeconds, ' s**')}, and none is sold twice.`;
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
    [`median (range) on ${fingerprint().cores} cores that all processes share`, 'command'],
    ...rows.flatMap(([result, text]) => (result === undefined ? [] : [[text, `\`${result.command}\``]])),
  ]);
}

function saleBlock({ sale, compose }: Results): string {
  const row = (label: string, name: string, format?: Format): Row => [
    label,
    figure(sale, name, format),
    figure(compose, name, format),
  ];
  return withCommands(
    [sale, compose],
    [
      ['', 'one broker', 'Compose, three brokers'],
      row('fans', 'fans'),
      row('seats', 'seats'),
      row('sold or in an abandoned basket after, s', 'allTakenMs', wholeSeconds),
      row('sold out after, s', 'soldOutMs', wholeSeconds),
      row('orders per second in mid-sale', 'pacePerSecond'),
      row('p99 of a page, s', 'pageP99Ms', seconds),
      row('p99 of an order, s', 'orderP99Ms', seconds),
      row('fans who saw an error', 'errorFans'),
    ],
  );
}

function crowdBlock({ crowd }: Results): string {
  return withCommands(
    [crowd],
    [
      ['buyers per second', figure(crowd, 'rate')],
      ['accepted orders per second', figure(crowd, 'acceptedPerSecond')],
      ['p99 until accepted, s', figure(crowd, 'acceptP99Ms', seconds)],
      ['p99 until confirmed, s', figure(crowd, 'confirmP99Ms', seconds)],
      ['buyers without a response', figure(crowd, 'unservedBuyers')],
    ],
  );
}

function kafkaBlock({ kafka }: Results): string {
  const row = (label: string, name: string, format?: Format): Row => [
    label,
    figure(kafka, `read${name}`, format),
    figure(kafka, `write${name}`, format),
  ];
  return withCommands(
    [kafka],
    [
      ['', 'reading', 'writing'],
      row('Seatlog, records per second', 'Own'),
      row(`Kafka ${KAFKA_VERSION}, records per second`, 'Peer'),
      row("Kafka's best round", 'PeerBest'),
      row("Seatlog's rate, relative to that round", 'Ratio', ratio),
      row("Seatlog's CPU time, relative to Kafka's lowest", 'CpuRatio', ratio),
      row("compilers, % of Kafka's CPU time", 'CompilerPercent'),
    ],
  );
}

/** Returns the median with its unit, and the range if the runs differ. */
function figure(result: Result | undefined, name: string, format: Format = thousands, unit = ''): string {
  const values = result?.runs.flatMap((run) => run[name] ?? []) ?? [];
  if (values.length === 0) return 'not measured';
  const [median, low, high] = medianAndRange(values).map(format);
  return `${median}${unit}${low === high ? '' : ` (${low}–${high})`}`;
}

function withCommands(results: readonly (Result | undefined)[], rows: readonly Row[]): string {
  const commands = results.flatMap((one) => (one === undefined ? [] : `${one.command}  # runs: ${one.runs.length}`));
  return commands.length === 0 ? 'Not measured.' : [markdownTable(rows), '', '```', ...commands, '```'].join('\n');
}

function markdownTable([header = [], ...rows]: readonly Row[]): string {
  return [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
