// @module-tag long
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it } from 'vitest';
import { reportEntries } from './api-reports.ts';
import { openApiEntries } from './openapi.ts';
import { checkPin, surfaceOf } from './pin.ts';

it('an update adds entries, but never removes one', () => {
  const file = join(folderOfTest(), 'pin.txt');
  writeFileSync(file, 'a\n');
  expect(() => checkPin(file, surfaceOf(['a', 'b']), false)).toThrow(/new:\n {2}b\nPin them/);
  checkPin(file, surfaceOf(['b', 'a']), true);
  expect(() => checkPin(file, surfaceOf(['a', 'c']), true)).toThrow(/breaks programs:\n {2}b\n/);
  expect(readFileSync(file, 'utf8')).toBe('a\nb\n');
});

it.each([
  ['an optional parameter', 'f(a: string, b?: number): void; o: { x: 1 | 2 }', true],
  ['a renamed parameter', 'f(z: string): void; o: { x: 1 | 2 }', true],
  ['a nested member and a value', 'f(a: string): void; o: { x: 1 | 2 | 3; y?: 1 }', true],
  ['a required parameter', 'f(a: string, b: number): void; o: { x: 1 | 2 }', false],
  ['another result', 'f(a: string): string; o: { x: 1 | 2 }', false],
  ['a missing value', 'f(a: string): void; o: { x: 1 }', false],
])('API reports: %s', (_, members, isCompatible) => {
  const entries = (text: string) => new Set(reportEntries(`\`\`\`ts\nexport interface A { ${text} }\n\`\`\``));
  expect(entries('f(a: string): void; o: { x: 1 | 2 }').isSubsetOf(entries(members))).toBe(isCompatible);
});

it.each([
  ['requestBody', false],
  ['responses', true],
])('OpenAPI: a new required field in %s', (place, isCompatible) => {
  const entries = (...names: string[]) => {
    const properties = Object.fromEntries(names.map((name) => [name, { type: 'string' }]));
    const body = { content: { json: { schema: { type: 'object', properties, required: names } } } };
    const post = place === 'responses' ? { responses: { 200: body } } : { requestBody: body };
    return new Set(openApiEntries(JSON.stringify({ paths: { '/': { post } } })));
  };
  expect(entries('a').isSubsetOf(entries('a', 'b'))).toBe(isCompatible);
});
