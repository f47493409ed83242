// Fails if a page, or a library in its bundle, uses something that an oldest browser lacks. The option `lib` of TypeScript
// cannot check that: it has only one version of the DOM, and would also apply to server code whose types the pages import.
import { globSync } from 'node:fs';
import path from 'node:path';
import { build } from 'rolldown';
import { findMissingFeatures } from './missing-features.ts';

/** By feature: the file or package that may use it, because it also works without the feature. */
const OPTIONAL: Readonly<Record<string, string>> = {
  'Navigator.vibrate': 'door/scanner.ts',
  'Symbol.dispose': '@preact/signals',
};

// Arguments name other entry files than those of the pages.
const entries = process.argv.slice(2).map((file) => path.resolve(file));
const { output } = await build({
  input: entries.length > 0 ? entries : globSync('../src/**/{main,*-main}.{ts,tsx}', { cwd: import.meta.dirname }),
  cwd: import.meta.dirname,
  external: /\.(css|svg)$/,
  write: false,
});
const bundled = output
  .flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []))
  .filter((id) => path.isAbsolute(id));
for (const { file, line, name, browsers } of findMissingFeatures(bundled)) {
  if (name in OPTIONAL && file.includes(`/${OPTIONAL[name]}`)) continue;
  process.stdout.write(`${path.relative('.', file)}:${line}: ${name} is missing in ${browsers.join(', ')}\n`);
  process.exitCode = 1;
}
process.stdout.write(`${bundled.length} modules checked\n`);
