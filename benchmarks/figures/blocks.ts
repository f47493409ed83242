/** The generated parts of the pages with figures, by the names in their comments. */
import { describeMachine, fingerprint } from '@seatlog/load-tests';
import { thousands, times } from '../report.ts';
import { crowdRows, type CrowdsReport } from '../sale/crowds.ts';
import type { Commands } from './commands.ts';

interface LoadReport {
  readonly counts: { readonly offered: number; readonly acked: number };
  readonly latencyMs: { readonly fromSchedule: { readonly p50: number; readonly p99: number } };
  readonly figures: Readonly<Record<'confirmedPerSecond' | 'confirmP50Ms' | 'confirmP99Ms', number>>;
}

interface DrillReport {
  readonly acked: number;
  readonly failoverMs: Readonly<Record<'leader' | 'controller', { readonly p50: number; readonly max: number } | null>>;
}

type Pair = Readonly<Record<'own' | 'peer', number>>;

interface KafkaReport {
  readonly peer: string;
  readonly results: readonly {
    readonly row: string;
    readonly bestRecordsPerSecond: Pair;
    readonly bestCpuMicros: Pair;
  }[];
}

const CROWD = 'overload --crowd --seconds 12';
/** The size of the crowd that the README names. */
const HEADLINE_RATE = 1000;
const LOADS = [
  '--brokers 3 --seconds 15 --rate 100',
  '--brokers 3 --seconds 15 --rate 200',
  '--brokers 3 --seconds 12 --rate 200 --kill broker-1@4',
];
const DRILL = '--faults kill-leader --rounds 10 --session-timeout 3000';
const ORDER_COST = 'order-cost --rate 200 --seconds 5 --rounds 5';
const KAFKA_ROWS: Readonly<Record<string, string>> = {
  kcat: 'reading with kcat',
  'kcat-first': 'a first read with kcat',
  consume: "reading with Kafka's tool",
  'consume-first': "a first read with Kafka's tool",
};
const KAFKA = `kafka --rows ${Object.keys(KAFKA_ROWS).join()}`;

function markdownTable(header: readonly string[], rows: readonly (readonly string[])[]): string {
  return [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** A benchmark's command and its own report. */
function printed(args: string): (commands: Commands) => string {
  return (commands) => ['```', `$ npm run bench -- ${args}`, commands.bench(args).text.trimEnd(), '```'].join('\n');
}

export const crowdsOf = (commands: Commands): CrowdsReport => commands.bench<CrowdsReport>(CROWD).report;

function crowds(commands: Commands): string {
  const [header = [], ...rows] = crowdRows(crowdsOf(commands));
  return `${markdownTable(header, rows)}\n\nThe command is \`npm run bench -- ${CROWD}\`.`;
}

function sale(commands: Commands): string {
  const rows = LOADS.map((args) => {
    const { counts, figures, latencyMs } = commands.seatlog<LoadReport>(`load ${args}`).report;
    return [
      `\`${args}\``,
      `${thousands(counts.acked)} of ${thousands(counts.offered)}`,
      thousands(figures.confirmedPerSecond),
      `${thousands(latencyMs.fromSchedule.p50)} / ${thousands(latencyMs.fromSchedule.p99)}`,
      `${thousands(figures.confirmP50Ms)} / ${thousands(figures.confirmP99Ms)}`,
    ];
  });
  return markdownTable(
    ['`seatlog load`', 'accepted', 'confirmed per second', 'response, ms', 'confirmation, ms'],
    rows,
  );
}

function failover(commands: Commands): string {
  const { acked, failoverMs } = commands.seatlog<DrillReport>(`lab drill ${DRILL}`).report;
  const cells = [failoverMs.leader, failoverMs.controller].map((ms) =>
    ms ? `${thousands(ms.p50)} / ${thousands(ms.max)}` : '',
  );
  const header = [
    '`seatlog lab drill`',
    'acknowledged records',
    'leader killed, ms',
    'leader and active controller killed, ms',
  ];
  return markdownTable(header, [[`\`${DRILL}\``, thousands(acked), ...cells]]);
}

/** The ratio is that of the rounded figures, so that a reader gets it by division. */
function withRatio({ own, peer }: Pair, digits: number): string[] {
  const format = (value: number): string => (digits === 0 ? thousands(value) : value.toFixed(digits));
  return [`${format(own)} / ${format(peer)}`, times(Number(own.toFixed(digits)) / Number(peer.toFixed(digits)))];
}

function kafkaSummary(commands: Commands): string {
  const { peer, results } = commands.bench<KafkaReport>(KAFKA).report;
  const table = markdownTable(
    [`Seatlog / ${peer}`, 'records per second', 'ratio', 'CPU µs per record', 'ratio'],
    results.map(({ row, bestRecordsPerSecond, bestCpuMicros }) => [
      KAFKA_ROWS[row] ?? row,
      ...withRatio(bestRecordsPerSecond, 0),
      ...withRatio(bestCpuMicros, 2),
    ]),
  );
  return `${table}\n\nThe command is \`npm run bench -- ${KAFKA}\`.`;
}

export const PAGES: Readonly<Record<string, Readonly<Record<string, (commands: Commands) => string>>>> = {
  'README.md': { headline },
  'docs/performance.md': {
    machine: () => `Measured on ${describeMachine(fingerprint())}.`,
    yardstick: printed('yardstick'),
    crowds,
    sale,
    failover,
    'kafka-summary': kafkaSummary,
  },
  'docs/reference/benchmarks.md': {
    'order-cost': printed(ORDER_COST),
    idle: printed('idle --warm-up 35 --seconds 10'),
    'old-sales': printed('old-sales'),
    backlog: printed('backlog --seconds 5 --rounds 2'),
    sdk: printed('sdk 3 0.5'),
    footprint: printed('footprint 3'),
    followers: printed('followers 10'),
  },
};

export function headline(commands: Commands): string {
  const yardstick = commands.bench<{ readonly cpuMicros: number }>('yardstick').report.cpuMicros;
  const { shop, minimal } = crowdsOf(commands);
  const index = shop.findIndex(({ offeredPerSecond }) => offeredPerSecond === HEADLINE_RATE);
  const [sold, soldByMinimal] = [shop, minimal].map((all) => thousands(all[index]?.acceptedPerSecond ?? Number.NaN));
  const [wait, settled] = [shop[index]?.waitMs.p99, shop[index]?.settledMs].map((ms = Number.NaN) =>
    (ms / 1000).toFixed(1),
  );
  const [cost] = commands.bench<{ readonly results: readonly { readonly total: number }[] }>(ORDER_COST).report.results;
  const { leader } = commands.seatlog<DrillReport>(`lab drill ${DRILL}`).report.failoverMs;
  return markdownTable(
    [`on ${fingerprint().cores} cores that all processes share`, 'command'],
    [
      [
        `**${sold} orders per second** from ${thousands(HEADLINE_RATE)} buyers per second, of whom 99 % have a response within ${wait} s. All orders are confirmed and captured ${settled} s after the crowd. The minimal sale accepts ${soldByMinimal}.`,
        `\`npm run bench -- ${CROWD}\``,
      ],
      [
        `**${((cost?.total ?? Number.NaN) / 1000).toFixed(1)} ms of CPU time** per confirmed and captured order`,
        `\`npm run bench -- ${ORDER_COST}\``,
      ],
      [
        `**${((leader?.p50 ?? Number.NaN) / 1000).toFixed(1)} s to fail over**, and no acknowledged record is lost`,
        `\`seatlog lab drill ${DRILL}\``,
      ],
      [
        `The yardstick: a bare Fastify route takes ${yardstick.toFixed(0)} µs of CPU time`,
        '`npm run bench -- yardstick`',
      ],
    ],
  );
}
