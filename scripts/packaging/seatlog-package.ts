/**
 * Bundles the programs of the `seatlog` package into dist/seatlog, from the built apps. JavaScript dependencies are
 * included, which fixes their versions and saves each process the loading of hundreds of files. The `dependencies` of
 * the root manifest are the packages with native code. Its `files` list the data files.
 * The package contains no build tools, tests or benchmarks, and must write nothing into its own folder.
 */
import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { appOf, shopServices } from '@seatlog/contracts';
import { PROGRAMS, unbundledFile } from '@seatlog/local-stack';
import { build, type Plugin } from 'rolldown';
import manifest from '../../package.json' with { type: 'json' };
import { root } from '../steps.ts';

/** A checkout names another folder for the bundles that it starts itself. */
const FOLDER = process.argv[2] ?? path.join(root, 'dist', 'seatlog');
/** The broker finds its thread beside its own file. */
const THREADS = { 'cleaner-worker': 'libs/broker/server/src/cleaner/cleaner-worker.ts' };
/** NestJS imports these on demand, for features that Seatlog does not use. */
const UNUSED =
  /^(class-(transformer|validator)|@nestjs\/(microservices|websockets|platform-express)|@fastify\/(view|multipart))\b/;
const SWAGGER_LOOKUP = "require('swagger-ui-dist/absolute-path.js')()";
const SWAGGER_FILES =
  /^(swagger-ui(\.css|-(bundle|standalone-preset)\.js(\.LICENSE\.txt)?)|favicon.*|oauth2.*|LICENSE|NOTICE)$/;

/** A module keeps the location that it has in a checkout, so that relative paths to data files stay valid. */
const keepLocations: Plugin = {
  name: 'keep-locations',
  transform: {
    filter: { id: { exclude: /node_modules/ }, code: /import\.meta\.(url|dirname)/ },
    handler(code, file) {
      const url = `new URL(${JSON.stringify(path.relative(FOLDER, file))}, import.meta.url).href`;
      const folder = path.relative(FOLDER, path.dirname(file));
      const dirname = `process.getBuiltinModule('node:path').join(import.meta.dirname, ${JSON.stringify(folder)})`;
      return code.replaceAll('import.meta.url', `(${url})`).replaceAll('import.meta.dirname', dirname);
    },
  },
};

/** Copies the few files of the API's documentation page. Their package has 12 MB, and reports each installation. */
const copySwaggerUi: Plugin = {
  name: 'copy-swagger-ui',
  transform: {
    filter: { code: SWAGGER_LOOKUP },
    handler(code, file) {
      const source = path.dirname(createRequire(file).resolve('swagger-ui-dist'));
      for (const name of fs.readdirSync(source).filter((one) => SWAGGER_FILES.test(one))) {
        this.emitFile({
          type: 'asset',
          fileName: `swagger-ui/${name}`,
          source: fs.readFileSync(path.join(source, name)),
        });
      }
      return code.replace(SWAGGER_LOOKUP, "import.meta.dirname + '/swagger-ui'");
    },
  },
};

const collectLicenses: Plugin = {
  name: 'collect-licenses',
  generateBundle() {
    const folders = [...this.getModuleIds()].flatMap((id) => /^\/.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id) ?? []);
    const source = [...new Set(folders)].toSorted().map(licenseOf).join('\n\n');
    this.emitFile({ type: 'asset', fileName: 'THIRD-PARTY-LICENSES.txt', source });
  },
};

function licenseOf(folder: string): string {
  const read = (file: string): string => fs.readFileSync(path.join(folder, file), 'utf8');
  const { name, version, license } = JSON.parse(read('package.json')) as Record<string, string>;
  const files = fs.readdirSync(folder).filter((file) => /^(licen[cs]e|notice)([.-]|$)/i.test(file));
  return [`===== ${name} ${version} (${license}) =====`, ...files.map(read)].join('\n\n');
}

const programs = [...shopServices.map(({ name }) => appOf(name)), ...PROGRAMS];
await build({
  cwd: root,
  input: { ...Object.fromEntries(programs.map((name) => [name, unbundledFile(name)])), ...THREADS },
  platform: 'node',
  external: [UNUSED, ...Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies })],
  plugins: [keepLocations, copySwaggerUi, collectLicenses],
  onLog(level, log, print) {
    if (log.code === 'UNRESOLVED_IMPORT') print('error', log);
    else if (log.id?.includes('node_modules') !== true) print(level, log);
  },
  // NestJS and the error classes use the names of classes.
  output: { dir: FOLDER, cleanDir: true, keepNames: true, comments: { jsdoc: false } },
});
