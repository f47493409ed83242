/** What every bundle of a program needs, in the package and in development. */
import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import type { InputOptions, Plugin } from 'rolldown';
import manifest from '../../package.json' with { type: 'json' };
import { root } from '../steps.ts';

/** By program. Each finds its threads beside its own file. */
export const THREADS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  broker: { 'cleaner-worker': 'libs/broker/server/src/cleaner/cleaner-worker.ts' },
  console: { 'upload-worker': 'apps/console/src/events/upload-worker.ts' },
};
/** NestJS imports these on demand, for features that Seatlog does not use. */
const UNUSED =
  /^(class-(transformer|validator)|@nestjs\/(microservices|websockets|platform-express)|@fastify\/(view|multipart))\b/;
const SWAGGER_LOOKUP = "require('swagger-ui-dist/absolute-path.js')()";
const SWAGGER_FILES =
  /^(swagger-ui(\.css|-(bundle|standalone-preset)\.js(\.LICENSE\.txt)?)|favicon.*|oauth2.*|LICENSE|NOTICE)$/;

/** A module keeps the location that it has in a checkout, so that relative paths to data files stay valid. */
export const keepLocations = (outputFolder: string): Plugin => ({
  name: 'keep-locations',
  transform: {
    filter: { id: { exclude: /node_modules/ }, code: /import\.meta\.(url|dirname)/ },
    handler(code, file) {
      const url = `new URL(${JSON.stringify(path.relative(outputFolder, file))}, import.meta.url).href`;
      const folder = path.relative(outputFolder, path.dirname(file));
      const dirname = `process.getBuiltinModule('node:path').join(import.meta.dirname, ${JSON.stringify(folder)})`;
      // No line moves, so source maps stay valid.
      return {
        code: code.replaceAll('import.meta.url', `(${url})`).replaceAll('import.meta.dirname', dirname),
        map: null,
      };
    },
  },
});

/** Copies the few files of the API's documentation page. Their package has 12 MB, and reports each installation. */
export const copySwaggerUi: Plugin = {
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

export const programOptions: InputOptions = {
  cwd: root,
  platform: 'node',
  external: [UNUSED, ...Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies })],
  onLog(level, log, print) {
    if (log.code === 'UNRESOLVED_IMPORT') print('error', log);
    else if (log.id?.includes('node_modules') !== true) print(level, log);
  },
};
