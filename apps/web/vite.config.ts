import { hash } from 'node:crypto';
import { defineConfig } from 'vite';
import { OLDEST_BROWSERS } from './browser-support/oldest-browsers.ts';

export default defineConfig({
  base: '/',
  // By default, each name also has the number of its line, which compresses badly.
  css: {
    modules: { generateScopedName: (name, _file, css) => `_${name}_${hash('sha256', css, 'base64url').slice(0, 5)}` },
  },
  build: {
    target: Object.entries(OLDEST_BROWSERS).map(([browser, version]) => `${browser.replace('safari_', '')}${version}`),
    // The content security policy forbids data URLs for fonts.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    // One script for the first page. By default, what it shares with pages that load later would be a second one.
    rolldownOptions: { output: { codeSplitting: { groups: [{ name: 'index', tags: ['$initial'] }] } } },
    // One style sheet, which `build.mjs` puts into the document.
    cssCodeSplit: false,
  },
});
