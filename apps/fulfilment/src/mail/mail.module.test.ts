import { createLogger, HealthRegistry } from '@seatlog/service';
import { expect, it, onTestFinished, vi } from 'vitest';
import { mailSchema } from './configuration.ts';
import { MailModule } from './mail.module.ts';
import { MailService } from './mail.service.ts';

const complete = { REDIS_URL: 'redis://unused', TOKEN_SECRET: 's'.repeat(32), SHOP_URL: 'https://shop.example' };

it.each([
  [{}, true, []],
  [{ SHOP_URL: undefined }, false, [{ missing: ['SHOP_URL'] }]],
  [{ SHOP_URL: undefined, SEND_MAIL: 'false' }, false, []],
])('E10: sends mail only with all its variables, and names a missing one: %o', (changes, sends, warnings) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const [name, value] of Object.entries({ ...complete, ...changes })) vi.stubEnv(name, value);
  const [missing, ...services] = MailModule.fromEnvironment().providers ?? [];
  const logger = createLogger({ service: 'test', level: 'silent' });
  const warn = vi.spyOn(logger, 'warn');
  void new MailModule((missing as { useValue: string[] }).useValue, logger, new HealthRegistry());
  expect(services).toEqual(sends ? expect.arrayContaining([MailService]) : []);
  expect(warn.mock.calls.map(([fields]) => fields)).toEqual(warnings);
});

it.each(Object.keys(complete))('E14: a public shop that sends mail does not start without %s', (name) => {
  const variables = { ...complete, PUBLIC_SHOP: 'true' };
  expect(mailSchema.safeParse(variables).success).toBe(true);
  expect(mailSchema.safeParse({ ...variables, [name]: undefined }).error?.issues).toMatchObject([{ path: [name] }]);
  const live = { ...complete, STRIPE_SECRET_KEY: 'rk_live_1', [name]: undefined };
  expect(mailSchema.safeParse(live).error?.issues).toMatchObject([{ path: [name] }]);
  expect(mailSchema.safeParse({ ...live, STRIPE_SECRET_KEY: 'sk_test_1' }).success).toBe(true);
  expect(mailSchema.safeParse({ ...variables, [name]: undefined, SEND_MAIL: 'false' }).success).toBe(true);
});

it.each([
  ['smtp://unused?ratelimit=5', /unknown option ratelimit/],
  ['unused', /smtp/],
])('E10: does not start with the mail server %s', (SMTP_URL, problem) => {
  const { error } = mailSchema.safeParse({ SMTP_URL, MAIL_FROM: 'shop@example.org' });
  expect(error?.issues).toMatchObject([{ path: ['SMTP_URL'], message: expect.stringMatching(problem) }]);
});

it.each([undefined, 'Blue Room', 'a@example.org, b@example.org', 'Club: a@example.org;'])(
  'refuses a mail server with the sender %s',
  (MAIL_FROM) => {
    const { error } = mailSchema.safeParse({ SMTP_URL: 'smtp://unused', MAIL_FROM });
    expect(error?.issues).toMatchObject([{ path: ['MAIL_FROM'] }]);
  },
);
