import { expect, it } from 'vitest';
import { smtpUrlProblem } from './smtp-url.ts';
import { SmtpClient } from './smtp.ts';

it.each([
  'smtp://host',
  'smtps://shop%40example.org:p%3Fss@host:465/?secure=true',
  'smtp://shop@example.org:secret@host?requireTLS=false&ignoreTLS=true',
  'smtp://host?rateLimit=30&rateDelta=60000&maxConnections=2&maxMessages=20&idleTimeout=5000',
  'smtp://host?greetingTimeout=60000&name=shop.example.com&tls.rejectUnauthorized=false&authMethod=login',
])('accepts %s', (url) => {
  expect(smtpUrlProblem(url)).toBeNull();
});

it.each([
  ['ratelimit=5', /unknown option ratelimit; .* rateLimit/],
  ['proxy=socks5://proxy', /unknown option proxy/],
  ['debug=true', /unknown option debug/],
  ['tls.rejectUnauthorised=false', /unknown option tls.rejectUnauthorised/],
  ['rateLimit=5/s', /rateLimit, which needs a whole number/],
  ['maxConnections=0', /maxConnections, which needs a whole number/],
  ['greetingTimeout=60s', /greetingTimeout, which needs a whole number/],
  ['requireTLS', /requireTLS, which needs true or false/],
  ['rateLimit=5&rateLimit=6', /rateLimit twice/],
  ['rateDelta=1000', /needs rateLimit/],
  ['pool=true', /unknown option pool/],
  ['secure=true', /contradicts its scheme/],
  ['ignoreTLS=true', /requireTLS=false/],
])('E10: refuses the option %s, which would have no effect', (query, problem) => {
  const url = `smtp://shop:secret@host?${query}`;
  expect(smtpUrlProblem(url)).toMatch(problem);
  expect(() => new SmtpClient(url, 'shop@example.org')).toThrow(problem);
});

it('E14: does not name the rest of a password as an option', () => {
  expect(smtpUrlProblem('smtp://shop:123?hunter2@host')).toBe('has an @ after the host; percent-encode the password');
});
