/**
 * What a shop with `PUBLIC_SHOP=true` must fulfil. The services refuse to start if a check of their settings fails, and
 * `seatlog doctor` prints all checks.
 */

export type PublicService = 'booking-api' | 'console' | 'fulfilment' | 'provision';

/** The switch sets these variables, unless the operator does. */
export const PUBLIC_DEFAULTS = {
  MAX_HELD_SEATS_PER_ADDRESS: '48',
  MAX_SEATS_PER_SESSION: '12',
  MAX_DRAWN_PLACES_PER_ADDRESS: '8',
  PROTECT_CONSOLE: 'true',
  REQUIRE_SESSION: 'true',
} as const;

const SEAT_LIMITS = [
  'MAX_HELD_SEATS_PER_ADDRESS',
  'MAX_FREE_SEATS_PER_ADDRESS',
  'MAX_DRAWN_PLACES_PER_ADDRESS',
  'MAX_HELD_SEATS_PER_SESSION',
  'MAX_SEATS_PER_SESSION',
] as const;
const MAIL_LIMITS = ['MAX_MAILS_PER_RECIPIENT', 'MAX_MAILS_PER_ADDRESS'] as const;
export const PUBLIC_LIMITS = [...SEAT_LIMITS, ...MAIL_LIMITS] as const;
type Limit = (typeof PUBLIC_LIMITS)[number];

/** The ids in examples/events. */
export const DEMO_EVENT_IDS: readonly string[] = [
  'midsummer-open-air',
  'spring-gala',
  'string-quartets',
  'the-magic-flute',
];

/** The parsed variables that the checks read. */
export interface PublicSettings extends Readonly<Partial<Record<Limit, number | undefined>>> {
  readonly PUBLIC_SHOP?: boolean | undefined;
  readonly CLIENT_ADDRESS_HEADER?: string | undefined;
  readonly DATABASE_URL?: string | undefined;
  readonly STRIPE_SECRET_KEY?: string | undefined;
  readonly PROTECT_CONSOLE?: boolean | undefined;
  readonly SEATLOG_LAB?: boolean | undefined;
  readonly STAGE_URL?: string | undefined;
  readonly PRODUCER_ACKS?: string | undefined;
  readonly PARTITION_KEY?: string | undefined;
  readonly SEED_DEMO_EVENT?: boolean | undefined;
}

/** An event that is not over. */
export interface PublicEvent {
  readonly eventId: string;
  readonly test: boolean;
  readonly cancelledAt?: Date | null | undefined;
  /** None of its seats has a price. */
  readonly isFree: boolean;
}

export interface PublicFault {
  /** The variable or the event. */
  readonly subject: string;
  /** Continues the subject to a sentence. */
  readonly problem: string;
  readonly remedy: string;
}

export interface PublicCheck {
  /** What holds if the check finds nothing. */
  readonly title: string;
  readonly services: readonly PublicService[];
  readonly find: (settings: PublicSettings) => readonly PublicFault[];
}

export interface EventCheck {
  readonly title: string;
  readonly find: (event: PublicEvent, settings: PublicSettings) => readonly PublicFault[];
}

/** Unlike psql, the driver does not try TLS unless the URL asks for it. A Unix socket needs none. */
const CHOOSES_TLS = /[?&](sslmode=\w|ssl=(true|1)(&|$)|host=(\/|%2F))/;

const faultIf = (isFaulty: boolean, subject: string, problem: string, remedy: string): PublicFault[] =>
  isFaulty ? [{ subject, problem, remedy }] : [];

const limitsOff = (names: readonly Limit[], settings: PublicSettings): PublicFault[] =>
  names.flatMap((name) =>
    faultIf(
      settings[name] === 0,
      name,
      'is 0, which means no limit',
      'set a limit, or leave the default to PUBLIC_SHOP=true',
    ),
  );

export const SETTING_CHECKS: readonly PublicCheck[] = [
  {
    title: 'seats are limited per session and per address',
    services: ['booking-api'],
    find: (settings) => limitsOff(SEAT_LIMITS, settings),
  },
  {
    title: 'CLIENT_ADDRESS_HEADER is set',
    services: ['booking-api'],
    find: ({ CLIENT_ADDRESS_HEADER }) =>
      faultIf(
        CLIENT_ADDRESS_HEADER === undefined,
        'CLIENT_ADDRESS_HEADER',
        "is not set, so the shop cannot know a buyer's address",
        'name the header that your proxy ends with that address, such as x-forwarded-for (see docs/kubernetes.md#the-ingress-controller)',
      ),
  },
  {
    title: 'DATABASE_URL says whether to use TLS',
    services: ['booking-api', 'console', 'fulfilment', 'provision'],
    find: ({ DATABASE_URL: url }) =>
      faultIf(
        url !== undefined && !CHOOSES_TLS.test(url),
        'DATABASE_URL',
        "has no sslmode, so the buyers' data would travel in plain text",
        'add sslmode=verify-full to the URL, or sslmode=disable if nobody else can read that network',
      ),
  },
  {
    title: 'mails are limited per recipient and per address',
    services: ['fulfilment'],
    find: (settings) => limitsOff(MAIL_LIMITS, settings),
  },
  {
    title: 'the console needs the operator secret',
    services: ['console'],
    find: ({ PROTECT_CONSOLE }) =>
      faultIf(PROTECT_CONSOLE !== true, 'PROTECT_CONSOLE', 'is off, so anyone could read the sale', 'set it to true'),
  },
  {
    title: 'the controls of the lab are off',
    services: ['booking-api', 'console'],
    find: (settings) =>
      (['SEATLOG_LAB', 'STAGE_URL'] as const).flatMap((name) =>
        faultIf(Boolean(settings[name]), name, 'allows experiments on the running shop', 'remove it'),
      ),
  },
  {
    title: 'orders are written with the safe settings',
    services: ['booking-api'],
    find: ({ PRODUCER_ACKS = 'all', PARTITION_KEY: key = 'seat' }) => [
      ...faultIf(PRODUCER_ACKS !== 'all', 'PRODUCER_ACKS', 'can lose accepted orders', 'set it to all'),
      ...faultIf(key !== 'seat' && key !== 'section', 'PARTITION_KEY', 'is for experiments', 'set it to seat'),
    ],
  },
  {
    title: "provisioning does not add the demo's events",
    services: ['provision'],
    find: ({ SEED_DEMO_EVENT = false }) =>
      faultIf(SEED_DEMO_EVENT, 'SEED_DEMO_EVENT', "would put the demo's events on sale", 'set it to false'),
  },
];

/** The booking API applies these to every event, also to one that is added while it runs. */
export const EVENT_CHECKS: readonly EventCheck[] = [
  {
    title: 'no real event has simulated payments',
    find: ({ eventId, test, cancelledAt, isFree }, { STRIPE_SECRET_KEY: key }) =>
      faultIf(
        !test && !cancelledAt && !isFree && !/^[sr]k_live_/.test(key ?? ''),
        `event ${eventId}`,
        `is not a test event, but ${key === undefined ? 'its payments are simulated' : "Stripe's test mode simulates its payments"}, so a made-up card buys a ticket`,
        'set the live keys in STRIPE_SECRET_KEY and STRIPE_PUBLISHABLE_KEY, or add `test: true` to the event file',
      ),
  },
  {
    title: "the demo's events are not on sale",
    find: ({ eventId, test, cancelledAt }) =>
      faultIf(
        test && !cancelledAt && DEMO_EVENT_IDS.includes(eventId),
        `event ${eventId}`,
        'belongs to the demo',
        `run \`seatlog events cancel ${eventId}\`, or begin with an empty database`,
      ),
  },
];

export function settingFaults(service: PublicService, settings: PublicSettings): PublicFault[] {
  return SETTING_CHECKS.flatMap(({ services, find }) => (services.includes(service) ? find(settings) : []));
}

export function eventFaults(event: PublicEvent, settings: PublicSettings): PublicFault[] {
  return EVENT_CHECKS.flatMap(({ find }) => find(event, settings));
}

type Parsed<Settings> =
  | { readonly success: true; readonly data: Settings }
  | {
      readonly success: false;
      readonly error: {
        readonly issues: readonly { readonly path: readonly PropertyKey[]; readonly message: string }[];
      };
    };

interface Schema<Settings> {
  safeParse(variables: unknown): Parsed<Settings>;
}

/** Returns a schema that applies `PUBLIC_DEFAULTS` if the switch is on. */
export function withPublicDefaults<Settings extends PublicSettings>(schema: Schema<Settings>): Schema<Settings> {
  return {
    safeParse(variables) {
      const parsed = schema.safeParse(variables);
      const isPublic = parsed.success && parsed.data.PUBLIC_SHOP === true;
      return isPublic ? schema.safeParse({ ...PUBLIC_DEFAULTS, ...(variables as object) }) : parsed;
    },
  };
}

/** Like `withPublicDefaults`, but a failed check of the service also makes its configuration invalid. */
export function withPublicChecks<Settings extends PublicSettings>(
  service: PublicService,
  schema: Schema<Settings>,
): Schema<Settings> {
  return {
    safeParse(variables) {
      const parsed = withPublicDefaults(schema).safeParse(variables);
      if (!parsed.success || parsed.data.PUBLIC_SHOP !== true) return parsed;
      const issues = settingFaults(service, parsed.data).map(({ subject, problem, remedy }) => ({
        path: [subject],
        message: `${problem}. For a public shop, ${remedy}`,
      }));
      return issues.length === 0 ? parsed : { success: false, error: { issues } };
    },
  };
}
