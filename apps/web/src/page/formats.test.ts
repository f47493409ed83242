import { expect, it, onTestFinished, vi } from 'vitest';
import { formatDateTime, formatMillisecond, formatMinute, formatMoney, formatSecond, formatTime } from './formats.ts';

it.each([
  [9500, 'EUR', '95'],
  [950, 'EUR', '9.50'],
  [950, 'JPY', '950'],
  [9500, 'KWD', '9.500'],
  [950, 'RSD', '9.50'],
])('shows %i minor units of %s as %s', (amount, currency, expected) => {
  expect(formatMoney({ amount, currency }).replace(/[^\d.]/g, '')).toBe(expected);
});

it.each([formatMinute, formatTime, formatMillisecond, formatDateTime, formatSecond].map((format) => [format]))(
  "time format %# shows the venue's clock, and always names its zone",
  (format) => {
    expect(format('2020-05-18T17:30:00Z', 'Europe/Berlin')).toMatch(/19:30\S* CEST$/);
    expect(format('2020-01-18T23:30:00Z', 'Europe/Berlin')).toMatch(/00:30\S* CET$/);
    expect(format(0)).toMatch(/\d [A-Z]{2}\S*$/);
  },
);

it.each(['en-US', 'en-AU', 'en-IN'])('names a zone in %s as the server does', async (language) => {
  vi.stubGlobal('navigator', { languages: [language] });
  onTestFinished(() => void vi.unstubAllGlobals());
  vi.resetModules();
  const formats = await import('./formats.ts');
  for (const format of [formats.formatStart, formats.formatMinute, formats.formatDateTime]) {
    expect(format('2020-01-18T20:00:00Z', 'Europe/Berlin')).toMatch(/21:00 CET$/);
    expect(format('2020-01-18T20:00:00Z', 'America/New_York')).toMatch(/15:00 GMT-5$/);
  }
});
