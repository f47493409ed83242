import { createPrivateKey, generateKeyPairSync } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import { expect, it } from 'vitest';
import { normalizePem, parseJaasOptions } from './config-values.ts';

const certificates = rootCertificates.slice(0, 2).join('\n');
const withoutBreaks = (text: string) => text.replaceAll('\n', '');

it.each([
  ['indented', certificates.replace(/^/gm, '    ')],
  ['joined', certificates.replace('-\n-', '--')],
  ['with \\n for line breaks, in quotes', `"${certificates.replaceAll('\n', '\\r\\n')}"`],
  ['on one line', withoutBreaks(certificates)],
  ['after a description', `subject=CN=authority\r\n${certificates.replaceAll('\n', '\r\n')}`],
])('restores certificates that are %s', (_, text) => {
  const { pem } = normalizePem(text) as { pem: string };
  expect(withoutBreaks(pem)).toBe(withoutBreaks(certificates));
  expect(pem).toMatch(/^(-----BEGIN CERTIFICATE-----\n([\w+/=]{1,64}\n)+-----END CERTIFICATE-----\n){2}$/);
});

it('restores a key in the traditional encrypted format', () => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const text = privateKey.export({ type: 'sec1', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'secret' });
  const { pem } = normalizePem(withoutBreaks(text)) as { pem: string };
  expect(createPrivateKey({ key: pem, passphrase: 'secret' }).equals(privateKey)).toBe(true);
});

it('names a damaged block', () => {
  expect(normalizePem(certificates.slice(0, -30))).toEqual({ problem: 'has no matching END line in PEM block 2' });
  expect(normalizePem(certificates.replace('\n', '\n> '))).toEqual({ problem: 'has invalid base64 in PEM block 1' });
});

it.each([
  'M required username=“al ice” password=‘ü’;',
  'M required username=„al ice“ password=”ü”;\r',
  `'M required username="al ice" password="ü";'`,
])('reads the login %s', (text) => {
  expect(Object.fromEntries(parseJaasOptions(text) ?? [])).toEqual({ username: 'al ice', password: 'ü' });
});
