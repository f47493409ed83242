import { crc32, deflateSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { exportEvent } from './export-event.ts';
import { MAX_LOGO_BYTES } from './limits.ts';
import { starterEvent } from './starter-event.ts';
import { filledIn, HEAD, parseTexts, problemsOf } from './testing/parse-texts.ts';

const HALL = `${HEAD}sections: [{ name: Stalls, rows: 1, seats: 2, price: 5 }]\n`;
const withOrganiser = (settings: string) => `${HALL}organiser:\n  name: Club\n  ${settings}\n`;

function chunk(type: string, data = Buffer.alloc(0)) {
  const bytes = Buffer.concat([Buffer.alloc(4), Buffer.from(type), data, Buffer.alloc(4)]);
  bytes.writeUInt32BE(data.length);
  bytes.writeUInt32BE(crc32(bytes.subarray(4, -4)), bytes.length - 4);
  return bytes;
}

/** A black image in shades of grey. */
function png(width: number, height: number, ...chunks: Buffer[]) {
  const header = Buffer.from([0, 0, width >> 8, width, 0, 0, height >> 8, height, 8, 0, 0, 0, 0]);
  const pixels = chunk('IDAT', deflateSync(Buffer.alloc((width + 1) * height)));
  return Buffer.concat([
    Buffer.from('89504e470d0a1a0a', 'hex'),
    chunk('IHDR', header),
    ...chunks,
    pixels,
    chunk('IEND'),
  ]);
}

/** The segments of a JPEG of 3 × 2 pixels: a comment that contains the end mark, the frame, and the scan. */
const JPEG = Buffer.from(
  ['ffd8', 'fffe0004ffd9', 'ffc0000b080002000301011100', 'ffda0008010100003f00', '7fffd9'].join(''),
  'hex',
);

describe('the organiser in an event file', () => {
  it('E17: keeps markup as text, and is exported with its logo', () => {
    const yaml = `${withOrganiser('logo: art\\logo.gif')}  email: mailto:box@example.org
  phone: +49 40 123
  terms: HTTPS://Example.org/agb?a=1&b="2"#§3
requireContact: yes
description: |
  <script>alert(1)</script> #1:\u00a0=1+1


  Zweiter Absatz`;
    const event = parseTexts(yaml, { 'art/logo.gif': png(300, 100) });
    expect(event.details).toMatchObject({
      description: '<script>alert(1)</script> #1: =1+1\n\nZweiter Absatz',
      requireContact: true,
      organiser: {
        name: 'Club',
        email: 'box@example.org',
        phone: '+49 40 123',
        terms: 'https://example.org/agb?a=1&b=%222%22#%C2%A73',
        logo: { format: 'png', width: 300, height: 100 },
      },
    });
    const { 'gala.yaml': exported = '', ...files } = Object.fromEntries(exportEvent(event));
    expect(Object.keys(files)).toContain('gala-logo.png');
    expect(parseTexts(String(exported), files).details).toEqual(event.details);
  });

  it('E17: reads the size of a JPEG', () => {
    const { organiser } = parseTexts(withOrganiser('logo: a.png'), { 'a.png': JPEG }).details;
    expect(organiser?.logo).toMatchObject({ format: 'jpeg', width: 3, height: 2 });
  });

  it.each([
    ['an SVG', '<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>', 'is not a PNG or JPEG'],
    ['an empty file', '', 'is not a PNG or JPEG'],
    [
      'a signature before a page',
      Buffer.concat([png(1, 1).subarray(0, 8), Buffer.from('<html><b>x</b>')]),
      'is damaged',
    ],
    ['a PNG before a page', Buffer.concat([png(1, 1), Buffer.from('<script></script>')]), 'has other data'],
    [
      'a JPEG before a page',
      Buffer.concat([JPEG, Buffer.from('<script></script>\xff\xd9', 'latin1')]),
      'has other data',
    ],
    ['half a PNG', png(9, 9).subarray(0, -12), 'is damaged'],
    ['half a JPEG', JPEG.subarray(0, -2), 'is damaged'],
    ['an animation', png(9, 9, chunk('acTL', Buffer.alloc(8))), 'animated'],
    ['too many pixels', png(2001, 1), 'has 2001 × 1 pixels'],
    ['too many bytes', png(1, 1, chunk('tEXt', Buffer.alloc(MAX_LOGO_BYTES))), 'is too large'],
  ])('E17: refuses %s as a logo, and states the limits', (_, content, cause) => {
    const [problem] = problemsOf(withOrganiser('logo: logo.png'), { 'logo.png': content });
    expect(problem).toMatch(/^gala\.yaml, line 9: organiser\.logo: .* 2000 × 2000 pixels and 200 KiB/);
    expect(problem).toContain(cause);
  });

  it.each([
    ['terms: javascript:alert(1)', 'is not the address of a web page'],
    ['privacy: "data:text/html,<b>"', 'is not the address of a web page'],
    ['website: www.example.org', 'write it like https://'],
    ['website: https://bank.example@example.org', 'is not the address of a web page'],
    ['email: a@example.org, b@example.org', 'is not one e-mail address'],
    ['phone: "\\e[2J"', 'has a control character'],
  ])('E17: refuses %s', (setting, cause) => {
    expect(problemsOf(withOrganiser(setting))).toEqual([expect.stringContaining(cause)]);
  });

  it('has a limit on its description', () => {
    expect(problemsOf(`${HALL}description: "${'word\\n'.repeat(401)}"`)).toEqual([
      expect.stringContaining('at most 2000'),
    ]);
  });

  it('is in the file of `events init`, as comments that work', () => {
    const starter = filledIn(starterEvent({ eventId: 'gala' })).replaceAll(/(?<=Stalls:|Balcony:) $/gm, ' 5');
    const yaml = starter.replaceAll(/^# (?=description:|organiser:| {2}\w)/gm, '');
    const { description, organiser } = parseTexts(yaml, { 'logo.png': png(1, 1) }).details;
    expect(description).toContain('An evening');
    expect(Object.keys(organiser ?? {})).toHaveLength(7);
  });
});
