import { MIN_TOKEN_SECRET_LENGTH } from '@seatlog/booking';
import { paymentFields } from '@seatlog/payments';
import { field } from '@seatlog/service';
import { smtpUrlProblem } from '@seatlog/service/smtp';
import addressparser from 'nodemailer/lib/addressparser';
import { z } from 'zod';

const isSender = (text: string): boolean =>
  addressparser(text).length === 1 && addressparser(text)[0]?.address?.includes('@') === true;

/** Without one of these, no contact is stored and no mail is sent. */
const NEEDED = ['REDIS_URL', 'TOKEN_SECRET', 'SHOP_URL'] as const;

export function missingForMail(configuration: MailConfiguration): string[] {
  return configuration.SEND_MAIL ? NEEDED.filter((name) => configuration[name] === undefined) : [];
}

/** Whether real buyers wait for the mails. A live key of Stripe shows that too, even without `PUBLIC_SHOP`. */
export function hasRealBuyers({ PUBLIC_SHOP, STRIPE_SECRET_KEY = '' }: MailConfiguration): boolean {
  return PUBLIC_SHOP || /^[sr]k_live_/.test(STRIPE_SECRET_KEY);
}

/** Optional, because a deployment without them still pays refunds. */
export const mailFields = {
  SEND_MAIL: field.boolean
    .default(true)
    .describe('Stores the contacts of buyers and sends their mails, if REDIS_URL, TOKEN_SECRET and SHOP_URL are set.'),
  REDIS_URL: field
    .url('redis', 'rediss')
    .optional()
    .describe('URL of the Redis server, in which the contacts of new orders wait.'),
  TOKEN_SECRET: field
    .secret(MIN_TOKEN_SECRET_LENGTH)
    .optional()
    .describe('The secret of the booking API, which signs the tickets in mails.'),
  SHOP_URL: field.baseUrl.optional().describe('Address of the shop in browsers, for the links in mails.'),
  SMTP_URL: field
    .url('smtp', 'smtps')
    .superRefine((url, context) => {
      const message = smtpUrlProblem(url);
      if (message !== null) context.addIssue({ code: 'custom', message });
    })
    .optional()
    .describe(
      'Mail server, such as smtps://user:password@host, without which mails stay in the mailbox of the console, or wait in a shop that is public or has a live key of Stripe.',
    ),
  MAIL_FROM: field
    .key()
    .refine(isSender, 'must be one address, such as Blue Room <tickets@example.org>')
    .optional()
    .describe('Sender of the mails, which SMTP_URL requires.'),
  MAX_MAILS_PER_RECIPIENT: field
    .integer({ min: 0, max: 100_000 })
    .default(20)
    .describe(
      'Maximum number of mails that buyers can cause for one recipient in 24 hours, besides the tickets of paid orders, or 0 for no limit.',
    ),
  MAX_MAILS_PER_ADDRESS: field
    .integer({ min: 0, max: 100_000 })
    .default(100)
    .describe(
      'Maximum number of mails about free and cancelled orders that a client address can cause in 24 hours, or 0 for no limit.',
    ),
  PUBLIC_SHOP: field.boolean
    .default(false)
    .describe(
      'Refuses to start without limits on mails or the variables that SEND_MAIL needs, and lets mails wait until SMTP_URL is set.',
    ),
};

const mailObject = z.object({ ...mailFields, STRIPE_SECRET_KEY: paymentFields.STRIPE_SECRET_KEY });

export const mailSchema = mailObject
  .refine(({ SMTP_URL, MAIL_FROM }) => SMTP_URL === undefined || MAIL_FROM !== undefined, {
    path: ['MAIL_FROM'],
    error: 'is required with SMTP_URL',
  })
  .superRefine((configuration, context) => {
    const message =
      "is required in a shop that is public or has a live key of Stripe, unless SEND_MAIL is false, because the buyers' addresses would expire";
    for (const name of hasRealBuyers(configuration) ? missingForMail(configuration) : [])
      context.addIssue({ code: 'custom', path: [name], message });
  });

export type MailConfiguration = z.infer<typeof mailObject>;
