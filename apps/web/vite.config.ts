import { defineConfig } from 'vite';

export default defineConfig({
  base: '/',
  build: {
    // The first browsers with `light-dark()`. Compiling it away would double the colours.
    target: ['chrome123', 'firefox121', 'safari17.5'],
    // The content security policy forbids data URLs for fonts.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    // One script for the first page. By default, what it shares with pages that load later would be a second one.
    rolldownOptions: { output: { codeSplitting: { groups: [{ name: 'index', tags: ['$initial'] }] } } },
    // One style sheet, which `build.mjs` puts into the document.
    cssCodeSplit: false,
  },
});
