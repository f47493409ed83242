import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { staffLinks } from './staff-links.ts';
import { ensureTokenSecret, requireOwnTokenSecret } from './token-secret.ts';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'seatlog-token-secret-'));
});

afterEach(() => rmSync(folder, { recursive: true }));

it('E12: generates the secrets of the staff once, and puts them into links unless they are set from outside', () => {
  const [OPERATOR_SECRET_FILE, DOOR_SECRET_FILE] = [join(folder, 'operator.env'), join(folder, 'door.env')];
  const settings = {
    OPERATOR_SECRET_FILE,
    DOOR_SECRET_FILE,
    CONSOLE_URL: 'http://localhost:8081',
    SHOP_URL: 'http://localhost:8080',
  };
  const links = (more = {}) => staffLinks({ ...settings, ...more } as never).map(({ url }) => url);
  const first = links();
  const { OPERATOR_SECRET, DOOR_SECRET } = parseEnv(
    readFileSync(OPERATOR_SECRET_FILE, 'utf8') + readFileSync(DOOR_SECRET_FILE, 'utf8'),
  );
  expect(first).toEqual([
    `http://localhost:8081/sale#secret=${OPERATOR_SECRET}`,
    `http://localhost:8080/door#secret=${DOOR_SECRET}`,
  ]);
  expect(OPERATOR_SECRET).not.toBe(DOOR_SECRET);
  expect(links({ DOOR_SECRET: 'of-the-operator' })).toEqual([first[0], 'http://localhost:8080/door']);
  expect(links({ PUBLIC_SHOP: true })).toEqual(['http://localhost:8081/sale', 'http://localhost:8080/door']);
  expect(links({ SHOP_URL: 'https://tickets.example.org' })[1]).toBe('https://tickets.example.org/door');
});

it('E14: a public shop needs a token secret of its own, and is told to keep one that was generated', () => {
  const settings = { PUBLIC_SHOP: true, TOKEN_SECRET_FILE: join(folder, 'token.env') };
  expect(() => requireOwnTokenSecret(settings)).toThrow('openssl rand');
  ensureTokenSecret(settings.TOKEN_SECRET_FILE);
  expect(() => requireOwnTokenSecret(settings)).toThrow(`cat ${settings.TOKEN_SECRET_FILE}`);
  expect(() => requireOwnTokenSecret({ ...settings, TOKEN_SECRET: 'chosen' })).not.toThrow();
  expect(() => requireOwnTokenSecret({ TOKEN_SECRET_FILE: settings.TOKEN_SECRET_FILE })).not.toThrow();
});

describe('token secret', () => {
  it('is created once, readable only by its owner, and reused', () => {
    const file = join(folder, 'token.env');
    expect(ensureTokenSecret(file)).toBe(true);
    const first = readFileSync(file, 'utf8');
    expect(parseEnv(first)['TOKEN_SECRET']?.length).toBeGreaterThanOrEqual(32);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(ensureTokenSecret(file)).toBe(false);
    expect(readFileSync(file, 'utf8')).toBe(first);
    expect(readdirSync(folder)).toEqual(['token.env']);
  });

  it('is different for each installation', () => {
    const files = ['one.env', 'two.env'].map((name) => join(folder, name));
    for (const file of files) ensureTokenSecret(file);
    const [one, two] = files.map((file) => readFileSync(file, 'utf8'));
    expect(one).not.toBe(two);
  });

  it('reports the path if it cannot be written', () => {
    expect(() => ensureTokenSecret(join(folder, 'missing', 'token.env'))).toThrow('missing');
  });
});
