// Builds the pages and compresses their files, so that servers only have to send them. Arguments select pages.
// Every request costs the API time in a crowd, and can fail. So each document contains its styles and its icon, and the
// waiting page and the busy page also contain their scripts.
import fs from 'node:fs';
import path from 'node:path';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { build, mergeConfig } from 'vite';

// Vitest sets `test`, with which Vite adds the file and line of every element to the scripts.
process.env.NODE_ENV = 'production';

const folder = import.meta.dirname;
const pages = process.argv.length > 2 ? process.argv.slice(2) : ['console', 'shop'];
const sourceOf = (file) => path.join(folder, 'src', file);
const icon = `data:image/svg+xml,${encodeURIComponent(fs.readFileSync(sourceOf('theme/mark.svg'), 'utf8').trim())}`;

/** Builds an HTML file or a script. `assets` are the files that a browser can request, as pairs of name and content. */
async function bundle(entry, overrides = {}) {
  const input = sourceOf(entry);
  const config = {
    configFile: path.join(folder, 'vite.config.ts'),
    root: path.dirname(input),
    build: { write: false, rolldownOptions: { input } },
    logLevel: 'warn',
  };
  const { output } = await build(mergeConfig(config, overrides));
  const textOf = (extension) => String(output.find(({ fileName }) => fileName.endsWith(extension))?.source ?? '');
  return {
    html: textOf('.html'),
    style: textOf('.css'),
    script: output.find(({ isEntry }) => isEntry),
    assets: output
      .filter(({ fileName }) => !/\.(html|css)$/.test(fileName))
      .map(({ fileName, code, source }) => [fileName, code ?? source]),
  };
}

function withStyleAndIcon({ html, style }) {
  return html
    .replace(/<link rel="stylesheet"[^>]*>/, () => `<style>${style.trim()}</style>`)
    .replace(/(?<=<link rel="icon" href=")[^"]*/, icon);
}

function withEverything(built) {
  return withStyleAndIcon(built).replace(
    /<script type="module"[^>]*>/,
    () => `<script type="module">${built.script.code.trim()}`,
  );
}

async function buildApplication(page) {
  const built = await bundle(`${page}/index.html`);
  const loader = await bundle('page/loader-main.ts');
  const html = withStyleAndIcon(built).replace(
    '<script type="module"',
    (tag) => `<script>(()=>{${loader.script.code.trim()}})()</script>${tag}`,
  );
  return [...built.assets, ['index.html', html]];
}

async function buildFrontPages() {
  const picture = await bundle('shop/waiting-room/hall-picture-main.tsx', {
    build: { rolldownOptions: { preserveEntrySignatures: 'allow-extension' } },
  });
  const waiting = await bundle('shop/waiting-room/waiting.html', {
    define: { HALL_PICTURE_URL: JSON.stringify(`/${picture.script.fileName}`) },
    // The same signals without Preact, which this page does not use.
    resolve: { alias: { '@preact/signals': '@preact/signals-core' } },
  });
  return [
    ...picture.assets,
    ['waiting.html', withEverything({ ...waiting, style: waiting.style + picture.style })],
    ['busy.html', withEverything(await bundle('shop/busy/busy.html'))],
  ];
}

for (const page of pages) {
  const files = [...(await buildApplication(page)), ...(page === 'shop' ? await buildFrontPages() : [])];
  const outDir = path.join(folder, 'dist', page);
  fs.rmSync(outDir, { recursive: true, force: true });
  fs.mkdirSync(path.join(outDir, 'assets'), { recursive: true });
  for (const [name, content] of files) {
    const file = path.join(outDir, name);
    fs.writeFileSync(file, content);
    if (name.endsWith('.woff2')) continue;
    fs.writeFileSync(`${file}.br`, brotliCompressSync(content));
    fs.writeFileSync(`${file}.gz`, gzipSync(content, { level: 9 }));
  }
}
