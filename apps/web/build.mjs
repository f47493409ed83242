// Builds the pages and compresses their files, so that servers only have to send them. Arguments select pages.
import fs from 'node:fs';
import path from 'node:path';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { build } from 'vite';

// Vitest sets `test`, with which Vite adds the file and line of every element to the scripts.
process.env.NODE_ENV = 'production';

const folder = import.meta.dirname;
const pages = process.argv.length > 2 ? process.argv.slice(2) : ['console', 'shop'];

for (const page of pages) {
  const outDir = path.join(folder, 'dist', page);
  await build({
    configFile: path.join(folder, 'vite.config.ts'),
    root: path.join(folder, 'src', page),
    build: { outDir },
    logLevel: 'warn',
  });
  for (const file of fs.globSync('**/*.{html,js,css,svg}', { cwd: outDir })) {
    const content = fs.readFileSync(path.join(outDir, file));
    fs.writeFileSync(path.join(outDir, `${file}.br`), brotliCompressSync(content));
    fs.writeFileSync(path.join(outDir, `${file}.gz`), gzipSync(content, { level: 9 }));
  }
}
