import { expect, it } from 'vitest';
import { subjectOf } from './distinguished-name.ts';

const der = (tag: number, ...parts: Buffer[]) => Buffer.concat([Buffer.of(tag, Buffer.concat(parts).length), ...parts]);
const attribute = (oid: string, value: string, tag = 0x0c) =>
  der(0x30, der(0x06, Buffer.from(oid, 'hex')), der(tag, Buffer.from(value)));
const CN = '550403';

function certificateOf(components: Buffer[][]): Buffer {
  const subject = der(0x30, ...components.map((attributes) => der(0x31, ...attributes)));
  return der(0x30, der(0x30, der(0xa0), der(0x02), der(0x30), der(0x30), der(0x30), subject));
}

// The names are those of Java's X500Principal.
it.each([
  [String.raw`CN=Müller,O=Shop\, Inc.`, [[attribute('55040a', 'Shop, Inc.')], [attribute(CN, 'Müller')]]],
  ['1.2.840.113549.1.9.1=#1603614062,CN=a', [[attribute(CN, 'a')], [attribute('2a864886f70d010901', 'a@b', 0x16)]]],
  ['2.5.4.5=#13023432', [[attribute('550405', '42', 0x13)]]],
  ['STREET=Main', [[attribute('550409', 'Main')]]],
  ['CN=a+UID=u', [[attribute(CN, 'a'), attribute('0992268993f22c640101', 'u')]]],
  [String.raw`CN=\ a\=b \+ \#\00\ `, [[attribute(CN, ' a=b + #\0 ')]]],
  ['CN=#120131', [[attribute(CN, '1', 0x12)]]],
  ['', []],
])('S8: writes the subject "%s" as Kafka does', (name, components) => {
  expect(subjectOf(certificateOf(components))).toBe(name);
});

it('S8: has no subject for a truncated certificate', () => {
  expect(subjectOf(certificateOf([[attribute(CN, 'a')]]).subarray(0, -1))).toBeNull();
});
