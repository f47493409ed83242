// @module-tag long
import { beforeAll, describe, expect, it } from 'vitest';
import { PlantedRepository, type PlantedProject } from './planted-repository.ts';

const projects: readonly PlantedProject[] = [
  { folder: 'libs/platform/runtime', name: 'runtime', group: 'platform' },
  { folder: 'libs/kafka/protocol', name: 'kafka-protocol', group: 'kafka' },
  {
    folder: 'libs/kafka/client',
    name: 'kafka-client',
    group: 'kafka',
    dependencies: ['kafka-protocol', 'commit-log'],
  },
  {
    folder: 'libs/kafka/testkit',
    name: 'kafka-testkit',
    group: 'kafka',
    dependencies: ['broker-server', 'booking-api'],
  },
  { folder: 'libs/broker/commit-log', name: 'commit-log', group: 'broker', dependencies: ['kafka-protocol'] },
  { folder: 'libs/broker/replication', name: 'replication', group: 'broker', dependencies: ['runtime'] },
  {
    folder: 'libs/ticketing/booking',
    name: 'booking',
    group: 'ticketing',
    dependencies: ['kafka-client', 'commit-log'],
  },
  {
    folder: 'libs/ticketing/booking-database',
    name: 'booking-database',
    group: 'ticketing',
    dependencies: ['kafka-client'],
  },
  { folder: 'libs/ticketing/provisioning', name: 'provisioning', group: 'ticketing' },
  { folder: 'libs/broker/server', name: 'broker-server', group: 'broker' },
  { folder: 'apps/broker', name: 'broker', group: 'broker' },
  { folder: 'apps/web', name: 'web', group: 'ticketing', dependencies: ['runtime'] },
  { folder: 'apps/booking-api', name: 'booking-api', group: 'ticketing', dependencies: ['broker', 'provisioning'] },
];

const importOf = (specifier: string): string =>
  `import { value } from '${specifier}';\nexport const imported = value;\n`;

function plantedRepository(files: Readonly<Record<string, string>>): PlantedRepository {
  const planted = new PlantedRepository(projects);
  planted.plant('libs/broker/server/src/embedded.ts', 'export const value = 1;\n');
  for (const [file, source] of Object.entries(files)) planted.plant(file, source);
  return planted;
}

describe('module boundaries', () => {
  it('permit declared dependencies, types of ports in pure cores, and the embedded broker in the test kit', () => {
    using planted = plantedRepository({
      'libs/broker/commit-log/src/log.ts': importOf('@seatlog/kafka-protocol'),
      'libs/broker/replication/src/ports.ts':
        "import type { value } from '@seatlog/runtime';\nexport type Port = typeof value;\n",
      'libs/kafka/testkit/src/cluster.ts': importOf('@seatlog/broker-server/embedded'),
    });
    expect(planted.checkImports()).toMatchObject({ exitCode: 0 });
  });

  describe('reject', () => {
    const violations: readonly [string, string, string, string][] = [
      ['an undeclared dependency', 'libs/kafka/protocol', '@seatlog/kafka-client', 'undeclared-dependency'],
      ['broker code in the SDK', 'libs/kafka/client', '@seatlog/commit-log', 'group-boundary-of-kafka'],
      ['broker code in a booking rule', 'libs/ticketing/booking', '@seatlog/commit-log', 'group-boundary-of-ticketing'],
      ['an app that imports an app', 'apps/booking-api', '@seatlog/broker', 'no-imports-of-apps'],
      [
        'other code of the broker in the test kit',
        'libs/kafka/testkit',
        '@seatlog/broker-server',
        'embedded-broker-only',
      ],
      ['an app in the test kit', 'libs/kafka/testkit', '@seatlog/booking-api', 'no-imports-of-apps'],
      ['the client in a booking rule', 'libs/ticketing/booking', '@seatlog/kafka-client', 'booking-uses-topics-only'],
      [
        'the client in a statement',
        'libs/ticketing/booking-database',
        '@seatlog/kafka-client',
        'database-without-kafka',
      ],
      ["provisioning on an order's path", 'apps/booking-api', '@seatlog/provisioning', 'orders-need-no-provisioning'],
      ['a value of a library in a web page', 'apps/web', '@seatlog/runtime', 'pages-import-types'],
      ['an adapter in a pure core', 'libs/broker/replication', '@seatlog/runtime', 'ports-are-types-in-pure-cores'],
      [
        'a path into another project',
        'libs/broker/commit-log',
        '../../../kafka/protocol/src/inner.ts',
        'no-deep-imports',
      ],
      ['an import that does not exist', 'libs/kafka/protocol', './missing.ts', 'no-unresolved-imports'],
    ];
    const violatingFile = (folder: string, specifier: string): string =>
      `${folder}/src/imports-${specifier.replaceAll(/[^\w]+/g, '-')}.ts`;
    let output = '';

    beforeAll(() => {
      using planted = plantedRepository({
        ...Object.fromEntries(
          violations.map(([, folder, specifier]) => [violatingFile(folder, specifier), importOf(specifier)]),
        ),
        'libs/broker/server/src/config/load.ts': importOf('../embedded.ts'),
        'libs/broker/server/src/handlers/fetch.ts': 'export const value = 1;\n',
        'libs/broker/server/src/transactions/markers.ts': importOf('../handlers/fetch.ts'),
        'libs/ticketing/recovery/src/backup/dump.ts': 'export const value = 1;\n',
        'libs/ticketing/recovery/src/replay.ts': importOf('./backup/dump.ts'),
        'libs/ticketing/booking-database/src/orders/read.ts': 'export const value = 1;\n',
        'libs/ticketing/booking-database/src/connection/pool.ts': importOf('../orders/read.ts'),
        'libs/kafka/protocol/src/inner.ts': 'export const value = 1;\n',
        'libs/platform/runtime/src/one.ts': "import { two } from './two.ts';\nexport const one = () => two;\n",
        'libs/platform/runtime/src/two.ts': "import { one } from './one.ts';\nexport const two = () => one;\n",
      });
      output = planted.checkImports().output;
    });

    it.each(violations)('%s', (_description, folder, specifier, rule) => {
      expect(output).toContain(`${rule}: ${violatingFile(folder, specifier)}`);
    });

    it("imports that make the broker's folders depend on each other", () => {
      expect(output).toContain('broker-config-stands-alone: libs/broker/server/src/config/load.ts');
      expect(output).toContain('broker-handlers-are-on-top: libs/broker/server/src/transactions/markers.ts');
    });

    it('the code of a backup in what the services load', () => {
      expect(output).toContain('operations-are-for-the-command-line: libs/ticketing/recovery/src/replay.ts');
    });

    it("a statement in the code of the database's connections", () => {
      expect(output).toContain('connection-knows-no-subject: libs/ticketing/booking-database/src/connection/pool.ts');
    });

    it('circular imports', () => {
      expect(output).toMatch(/no-circular-imports: libs\/platform\/runtime\/src\/(one|two)\.ts/);
    });
  });
});

describe('pure libraries', () => {
  const violations: readonly [string, string, string][] = [
    [
      'the file system',
      "import fs from 'node:fs';\nexport const names = fs.readdirSync('.');\n",
      'no-restricted-imports',
    ],
    ['sockets', "import net from 'node:net';\nexport const socket = new net.Socket();\n", 'no-restricted-imports'],
    ['timers', 'export const later = setTimeout(() => {}, 1);\n', 'no-restricted-globals'],
    ['the clock', 'export const now = Date.now();\n', 'no-restricted-globals'],
    ['unseeded randomness', 'export const dice = Math.random();\n', 'no-restricted-properties'],
  ];
  const pureLibraries = [
    'load-tests/faults/history',
    'libs/kafka/client',
    'libs/kafka/protocol',
    'libs/broker/commit-log',
    'libs/broker/metadata-quorum',
    'libs/broker/group-coordinator',
    'libs/broker/replication',
    'libs/ticketing/booking',
  ];
  const violatingFile = (folder: string, what: string): string => `${folder}/src/uses-${what.replaceAll(' ', '-')}.ts`;
  const edgeFile = 'libs/broker/server/src/edge.ts';
  let findings: readonly string[] = [];

  beforeAll(() => {
    using planted = new PlantedRepository([]);
    planted.plant(edgeFile, 'export const now = Date.now();\n');
    for (const folder of pureLibraries)
      for (const [what, source] of violations) planted.plant(violatingFile(folder, what), source);
    findings = planted.lint().output.split('\n');
  });

  for (const folder of pureLibraries) {
    it.each(violations)(`${folder} cannot use %s`, (what, _source, rule) => {
      const own = findings.filter((line) => line.includes(violatingFile(folder, what)));
      expect(own.join('\n')).toContain(rule);
    });
  }

  it('do not restrict the clock in applications', () => {
    expect(findings.filter((line) => line.includes(edgeFile))).toEqual([]);
  });
});
