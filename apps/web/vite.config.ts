import { hash } from 'node:crypto';
import { defineConfig } from 'vite';
import { OLDEST_BROWSERS } from './browser-support/oldest-browsers.ts';

export default defineConfig({
  base: '/',
  // The names of a file have a common prefix and no line numbers, so that they compress well.
  css: {
    modules: { generateScopedName: (name, _file, css) => `_${hash('sha256', css, 'base64url').slice(0, 5)}_${name}` },
  },
  build: {
    target: Object.entries(OLDEST_BROWSERS).map(([browser, version]) => `${browser.replace('safari_', '')}${version}`),
    // The content security policy forbids data URLs for fonts.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    rolldownOptions: {
      output: {
        // One script for the first page. By default, what it shares with pages that load later would be a second one.
        codeSplitting: { groups: [{ name: 'index', tags: ['$initial'] }] },
        // Vite would turn each `const` of a module into a `var`, which the minifier shortens less.
        topLevelVar: false,
      },
    },
    // One style sheet, which `build.mjs` puts into the document.
    cssCodeSplit: false,
  },
});
