/**
 * The oldest versions that the pages support, as docs/events.md states. They have `light-dark()`, and compiling that away
 * would double the colours. They also have all CSS of Baseline 2023, to which biome.json limits the style sheets.
 */
export const OLDEST_BROWSERS = { chrome: 123, firefox: 121, safari: 17.5, safari_ios: 17.5 } as const;
