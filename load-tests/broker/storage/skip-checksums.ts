/**
 * Preloaded into a broker to measure reads without their CRC check. The broker has no such option, because it would serve
 * corrupt records.
 */
import { registerHooks } from 'node:module';

/** The end of the file's URL in a checkout. In the package, a comment in the bundle names it. */
const READER = '/commit-log/src/read/log-reader.ts';
const CHECK = 'hasValidChecksum(this.#buffer, at)';

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    const source =
      typeof loaded.source === 'string' ? loaded.source : new TextDecoder().decode(loaded.source ?? undefined);
    if (!url.endsWith(READER) && !source.includes(`//#region libs/broker${READER}`)) return loaded;
    if (!source.includes(CHECK)) throw new Error(`${url} no longer contains ${CHECK}. Adapt ${import.meta.filename}.`);
    return { ...loaded, source: source.replace(CHECK, 'true') };
  },
});
