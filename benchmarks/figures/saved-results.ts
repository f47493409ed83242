/** Keeps the runs of each version of the code apart, so that a page never mixes them. */
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { execute } from './commands.ts';
import type { Results } from './measurements.ts';

/** A change of the manual, such as new figures or a kept run, does not make another version. */
const CODE = '-- :!docs :!*.md :!load-tests/experiments/*/*';
const version = hash('sha1', execute(`git ls-files --stage ${CODE}`) + execute(`git diff ${CODE}`));
const file = path.join(repositoryRoot, '.cache', 'figures', `${version}.json`);

export function readResults(): Results {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Results) : {};
}

export function saveResults(results: Results): void {
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify(results));
}
