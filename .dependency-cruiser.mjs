// Module boundaries, checked by `npm run check`.
//
// A project may import the workspace packages that its package.json declares: `dependencies` in production code, and
// `devDependencies` too in tests. `groups` limits what can be declared: a project belongs to the group in its Nx tag.
// TypeScript 6 parses the sources, because the native compiler has no API for it.
import fs from 'node:fs';
import path from 'node:path';

/** Groups that each group may import. Production code never imports `testing`. */
const groups = {
  platform: ['platform'],
  kafka: ['kafka', 'platform'],
  broker: ['broker', 'kafka', 'platform'],
  ticketing: ['ticketing', 'kafka', 'platform'],
  testing: ['testing', 'broker', 'kafka', 'platform'],
  tools: ['tools', 'testing', 'ticketing', 'broker', 'kafka', 'platform'],
};

/** Folders of `load-tests` that each of them may import. `lab.ts` joins the runner with its subjects and the reports. */
const labLayers = {
  run: [],
  faults: ['run'],
  sale: ['run', 'faults', 'broker'],
  broker: ['run', 'faults', 'sale'],
  report: ['run'],
  study: ['run', 'faults', 'sale', 'broker', 'report', 'lab'],
  server: ['run', 'faults', 'sale', 'broker', 'report', 'lab', 'study'],
};

/** Parts of libraries whose folders, like those of the apps, may not import each other in a circle. */
const sortedLibraries = [
  'libs/kafka/client/src/consumer',
  'libs/platform/service/src',
  'libs/ticketing/recovery/src',
  'libs/ticketing/waiting-room/src',
  'load-tests/sale',
];

const operations = '^libs\\/ticketing\\/recovery\\/src\\/(backup|restore|recover|operations)[/.]';

const root = import.meta.dirname;
const readManifest = (folder) => JSON.parse(fs.readFileSync(path.join(root, folder, 'package.json'), 'utf8'));
const projects = readManifest('.')
  .workspaces.flatMap((pattern) => fs.globSync(`${pattern}/package.json`, { cwd: root }))
  .map((file) => {
    const folder = path.posix.dirname(file);
    const manifest = readManifest(folder);
    const tag = manifest.nx?.tags?.find((name) => name.startsWith('group:'));
    const group = tag?.slice('group:'.length);
    if (!Object.hasOwn(groups, group)) {
      throw new Error(
        `${file} needs one of these Nx tags: ${Object.keys(groups)
          .map((name) => `group:${name}`)
          .join(', ')}`,
      );
    }
    return { folder, group, manifest };
  });

const within = (folders) => `^(${folders.map(RegExp.escape).join('|')})\\/`;
const anyProject = within(projects.map(({ folder }) => folder));
const isTest = '(\\.test\\.ts$|(?<!^libs)\\/testing(\\/|\\.ts$))';

function declaredFolders({ folder, manifest }, ...fields) {
  const names = fields.flatMap((field) => Object.keys(manifest[field] ?? {}));
  return [folder, ...projects.filter((other) => names.includes(other.manifest.name)).map((other) => other.folder)];
}

/** Projects inside `folder`, which have rules of their own. */
const nested = (folder) =>
  projects
    .filter((other) => other.folder.startsWith(`${folder}/`))
    .map((other) => `^${RegExp.escape(other.folder)}\\/`);

const projectRules = projects.flatMap((project) => {
  const { folder, group } = project;
  const from = `^${RegExp.escape(folder)}\\/`;
  const foreignGroups = projects.filter((other) => !groups[group].includes(other.group));
  return [
    {
      name: 'undeclared-dependency',
      severity: 'error',
      from: { path: from, pathNot: [isTest, ...nested(folder)] },
      to: { path: anyProject, pathNot: within(declaredFolders(project, 'dependencies')) },
    },
    {
      name: 'undeclared-dependency-of-tests',
      severity: 'error',
      from: { path: `${from}.*${isTest}`, pathNot: nested(folder) },
      to: { path: anyProject, pathNot: within(declaredFolders(project, 'dependencies', 'devDependencies')) },
    },
    {
      name: `group-boundary-of-${group}`,
      severity: 'error',
      from: { path: from, pathNot: [isTest, '^libs\\/kafka\\/testkit\\/', ...nested(folder)] },
      to: { path: within(foreignGroups.map((other) => other.folder)), pathNot: from },
    },
  ];
});

/**
 * Forbids each import between two folders of `sources` that lies on a circle. The folder rules of dependency-cruiser cannot
 * leave out tests, so this reads the imports itself. The pages are not sorted into such folders.
 */
function folderRulesOf(sources) {
  const imports = new Map();
  for (const file of fs.globSync('*/**/*.ts', { cwd: path.join(root, sources) })) {
    if (new RegExp(isTest).test(`${sources}/${file}`)) continue;
    const [folder] = file.split('/');
    const text = fs.readFileSync(path.join(root, sources, file), 'utf8');
    for (const [, target] of text.matchAll(/from '(\.\.\/[^']+)'/g)) {
      const [other] = path.posix.join(path.posix.dirname(file), target).split('/');
      if (other !== folder) imports.set(folder, new Set(imports.get(folder)).add(other));
    }
  }
  const reaches = (from, to) => {
    const reached = new Set([from]);
    for (const folder of reached) for (const other of imports.get(folder) ?? []) reached.add(other);
    return reached.has(to);
  };
  return [...imports].flatMap(([folder, others]) =>
    [...others]
      .filter((other) => reaches(other, folder))
      .map((other) => ({
        name: 'no-circles-between-folders',
        severity: 'error',
        from: { path: within([`${sources}/${folder}`]), pathNot: isTest },
        to: { path: within([`${sources}/${other}`]) },
      })),
  );
}

export default {
  forbidden: [
    ...projectRules,
    ...fs.globSync('apps/*/src', { cwd: root, exclude: ['apps/web'] }).flatMap(folderRulesOf),
    ...sortedLibraries.flatMap(folderRulesOf),
    {
      name: 'checkout-stands-alone',
      comment: 'The checkout can be copied without the rest of the API, which plugs into its ports.',
      severity: 'error',
      from: { path: '^apps\\/booking-api\\/src\\/checkout\\/', pathNot: isTest },
      to: { path: '^apps\\/', pathNot: '^apps\\/booking-api\\/src\\/checkout\\/' },
    },
    {
      name: 'lab-loads-on-demand',
      comment: 'A service of the sale loads its folder lab with a dynamic import, and only for experiments.',
      severity: 'error',
      from: { path: '^apps\\/(booking-api|reservation-worker)\\/src\\/(?!lab\\/)', pathNot: isTest },
      to: { path: '^apps\\/$1\\/src\\/lab\\/', dynamic: false },
    },
    {
      name: 'no-imports-of-apps',
      comment:
        'Applications run as processes. The command line starts the demo, and the simulated servers of the web pages are made for tests.',
      severity: 'error',
      from: {
        path: `^(${projects.map(({ folder }) => RegExp.escape(folder)).join('|')}|scripts)\\/`,
      },
      to: {
        path: '^apps\\/',
        pathNot: ['^$1\\/', '^apps\\/demo\\/src\\/index\\.ts$', '^apps\\/web\\/testing\\/index\\.ts$'],
      },
    },
    {
      name: 'embedded-broker-only',
      comment: 'The test kit runs brokers in the process of a test, through the one entry point for this purpose.',
      severity: 'error',
      from: { path: '^libs\\/kafka\\/testkit\\/', pathNot: isTest },
      to: { path: '^libs\\/broker\\/', pathNot: '^libs\\/broker\\/server\\/src\\/embedded\\.ts$' },
    },
    {
      name: 'operations-are-for-the-command-line',
      comment: 'The services import the library `recovery`, but must not load its backups, restores and `recover`.',
      severity: 'error',
      from: { pathNot: [isTest, '^apps\\/cli\\/', operations] },
      to: { path: operations },
    },
    {
      name: 'broker-config-stands-alone',
      comment: 'Most folders of the broker read its configs, so `config` imports none of them.',
      severity: 'error',
      from: { path: '^libs\\/broker\\/server\\/src\\/config\\/', pathNot: isTest },
      to: { path: '^libs\\/broker\\/server\\/src\\/(?!config\\/)' },
    },
    {
      name: 'broker-handlers-are-on-top',
      comment:
        'The handlers use the other folders. Only those that serve or authorize the same requests import a handler.',
      severity: 'error',
      from: {
        path: '^libs\\/broker\\/server\\/src\\/(?!(handlers|controller|raft|security)\\/)[^/]+\\/',
        pathNot: isTest,
      },
      to: { path: '^libs\\/broker\\/server\\/src\\/handlers\\/' },
    },
    {
      name: 'ports-are-types-in-pure-cores',
      comment: 'The pure state machines import only the types of their ports.',
      severity: 'error',
      from: {
        path: '^libs\\/broker\\/(metadata-quorum|(group|transaction)-coordinator|replication)\\/',
        pathNot: isTest,
      },
      to: { path: '^libs\\/platform\\/runtime\\/', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'booking-uses-topics-only',
      comment: 'The booking rules use the topic declarations of the SDK, and no client.',
      severity: 'error',
      from: { path: '^libs\\/ticketing\\/booking\\/', pathNot: isTest },
      to: { path: '^libs\\/kafka\\/client\\/', pathNot: '^libs\\/kafka\\/client\\/src\\/topics' },
    },
    {
      name: 'database-without-kafka',
      comment: 'The statements write messages to the outbox. Only the services and provisioning talk to the brokers.',
      severity: 'error',
      from: { path: '^libs\\/ticketing\\/booking-database\\/', pathNot: isTest },
      to: { path: '^libs\\/kafka\\/' },
    },
    {
      name: 'connection-knows-no-subject',
      comment: 'Connections and transactions serve the statements of every subject, and import none of them.',
      severity: 'error',
      from: { path: '^(libs\\/ticketing\\/booking-database\\/src)\\/connection\\/', pathNot: isTest },
      to: { path: '^$1\\/(?!connection\\/)[^/]+\\/' },
    },
    {
      name: 'orders-need-no-provisioning',
      comment: 'The code on the path of an order does not migrate, create topics or edit events.',
      severity: 'error',
      from: {
        path: '^(apps\\/(booking-api|reservation-worker|outbox-relay|fulfilment)|libs\\/ticketing\\/booking-database)\\/',
        pathNot: isTest,
      },
      to: { path: '^libs\\/ticketing\\/provisioning\\/' },
    },
    {
      name: 'pages-import-types',
      comment:
        'Browsers load everything that the pages import. Import only the types of the contracts, because the schemas are for servers. Only the seating plans, the progress in a queue and the test for noise run in both.',
      severity: 'error',
      from: { path: '^(apps\\/web|libs\\/ticketing\\/seating-plans)\\/src\\/', pathNot: isTest },
      to: {
        path: '^libs\\/',
        pathNot:
          '^libs\\/(ticketing\\/(seating-plans\\/|contracts\\/src\\/queue-progress)|platform\\/view-contracts\\/src\\/noise)',
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'no-deep-imports',
      comment: 'Other projects are imported by their package name, not by a path into them.',
      severity: 'error',
      from: { path: '^((?:libs\\/[^/]+|apps)\\/[^/]+|load-tests|benchmarks|tests)\\/' },
      to: {
        path: '^(libs|apps|load-tests|benchmarks|tests)\\/',
        dependencyTypes: ['local'],
        pathNot: '^$1/',
      },
    },
    ...Object.entries(labLayers).map(([layer, allowed]) => ({
      name: `lab-layer-${layer}`,
      severity: 'error',
      from: { path: `^load-tests\\/${layer}\\/`, pathNot: isTest },
      to: { path: '^load-tests\\/', pathNot: `^load-tests\\/(${[layer, ...allowed].join('|')})[/.]` },
    })),
    {
      name: 'no-circular-imports',
      severity: 'error',
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: ['type-only'] } },
    },
    // k6 provides its modules itself.
    { name: 'no-unresolved-imports', severity: 'error', from: {}, to: { couldNotResolve: true, pathNot: '^k6(/|$)' } },
  ],
  options: {
    tsPreCompilationDeps: true,
    skipAnalysisNotInRules: true,
    doNotFollow: { path: 'node_modules' },
    // The tests of restores run the consumers of two applications in one process.
    exclude: {
      path: '(^|/)(dist|node_modules|\\.cache|\\.data)/|/vitest\\.config\\.mjs$|/restore\\.property\\.test\\.ts$|^apps/reservation-worker/src/testing/',
    },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'default', 'types'],
      extensions: ['.ts', '.mjs', '.js', '.json'],
    },
  },
};
