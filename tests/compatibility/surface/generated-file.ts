import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { expect } from 'vitest';
import { UPDATE_REFERENCE } from './reference.ts';

export const readGenerated = (path: string): string => readFileSync(join(repositoryRoot, path), 'utf8');

/** Fails unless the file has this text. `npm run reference` writes the text instead. */
export function expectGenerated(path: string, text: string): void {
  if (process.env['UPDATE_SURFACE'] === 'true') writeFileSync(join(repositoryRoot, path), text);
  expect(readGenerated(path), `Update ${path} with ${UPDATE_REFERENCE}`).toBe(text);
}
