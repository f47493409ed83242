import { MIN_TOKEN_SECRET_LENGTH } from '@seatlog/booking';
import { field } from '@seatlog/service';
import addressparser from 'nodemailer/lib/addressparser';
import { z } from 'zod';

const isSender = (text: string): boolean =>
  addressparser(text).length === 1 && addressparser(text)[0]?.address?.includes('@') === true;

/** Without one of these, no contact is stored and no mail is sent. */
const NEEDED = ['REDIS_URL', 'TOKEN_SECRET', 'SHOP_URL'] as const;

export function missingForMail(configuration: MailConfiguration): string[] {
  return configuration.SEND_MAIL ? NEEDED.filter((name) => configuration[name] === undefined) : [];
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
    .optional()
    .describe(
      'Mail server, such as smtps://user:password@host, without which mails stay in the mailbox of the console, or wait in a public shop.',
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

export const mailSchema = z
  .object(mailFields)
  .refine(({ SMTP_URL, MAIL_FROM }) => SMTP_URL === undefined || MAIL_FROM !== undefined, {
    path: ['MAIL_FROM'],
    error: 'is required with SMTP_URL',
  })
  .superRefine((configuration, context) => {
    const message =
      "is required in a public shop, unless SEND_MAIL is false, because the buyers' addresses would expire";
    for (const name of configuration.PUBLIC_SHOP ? missingForMail(configuration) : [])
      context.addIssue({ code: 'custom', path: [name], message });
  });

export type MailConfiguration = z.infer<z.ZodObject<typeof mailFields>>;
