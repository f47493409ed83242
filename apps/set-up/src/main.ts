/** Deprecated path of the program in `apps/provision`. Deployments of earlier releases start it by this name. */
await import(new URL('../../provision/src/main.ts', import.meta.url).href);
