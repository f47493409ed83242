/**
 * Preloaded into a broker to measure reads without their CRC check. The broker has no such option, because it would serve
 * corrupt records.
 */
import { registerHooks } from 'node:module';

const CHECK = 'hasValidChecksum(this.#buffer, at)';

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    if (!url.endsWith('/commit-log/src/read/log-reader.ts')) return loaded;
    const source = typeof loaded.source === 'string' ? loaded.source : new TextDecoder().decode(loaded.source);
    if (!source.includes(CHECK)) throw new Error(`${url} no longer contains ${CHECK}. Adapt ${import.meta.filename}.`);
    return { ...loaded, source: source.replace(CHECK, 'true') };
  },
});
