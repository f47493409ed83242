/** The part of Stripe.js that the shop uses. Stripe requires that it is loaded from its own server. */
import type { Money, ShopSettings } from '@seatlog/contracts';

interface StripeError {
  readonly message?: string;
}

interface Elements {
  create(type: 'payment'): { mount(node: HTMLElement): void; destroy(): void };
  update(options: { readonly amount: number }): void;
  submit(): Promise<{ readonly error?: StripeError }>;
}

interface Stripe {
  elements(options: object): Elements;
  createConfirmationToken(options: {
    readonly elements: Elements;
  }): Promise<{ readonly confirmationToken?: { readonly id: string }; readonly error?: StripeError }>;
}

export type StripeSettings = NonNullable<ShopSettings['stripe']>;

export interface PaymentElement {
  setTotal(total: Money): void;
  /** Returns a token for one payment, or Stripe's message about the input. */
  createToken(): Promise<{ readonly token: string } | { readonly message: string | undefined }>;
  destroy(): void;
}

/** Stripe counts these currencies with other decimals than ISO 4217. The server converts in the same way. */
const FACTORS: Readonly<Record<string, number>> = { ISK: 100, UGX: 100, MGA: 0.01 };

let loading: Promise<Stripe> | null = null;

/** Rejects if the script cannot be loaded. The next call then tries again. */
export async function mountPaymentElement(
  node: HTMLElement,
  settings: StripeSettings,
  total: Money,
): Promise<PaymentElement> {
  loading ??= loadStripe(settings).catch((error: unknown) => {
    loading = null;
    throw error;
  });
  const stripe = await loading;
  const isDark = getComputedStyle(node)
    .color.match(/\d+/g)
    ?.slice(0, 3)
    .every((value) => Number(value) > 127);
  const elements = stripe.elements({
    mode: 'payment',
    captureMethod: 'manual',
    // The server allows the same.
    allowedPaymentMethodTypes: ['card'],
    amount: amountOf(total),
    currency: total.currency.toLowerCase(),
    appearance: { theme: isDark === true ? 'night' : 'stripe' },
  });
  const element = elements.create('payment');
  element.mount(node);
  return {
    setTotal: (changed) => elements.update({ amount: amountOf(changed) }),
    async createToken() {
      const submitted = await elements.submit();
      if (submitted.error !== undefined) return { message: submitted.error.message };
      const { confirmationToken, error } = await stripe.createConfirmationToken({ elements });
      return confirmationToken === undefined ? { message: error?.message } : { token: confirmationToken.id };
    },
    destroy: () => element.destroy(),
  };
}

async function loadStripe({ scriptUrl, publishableKey }: StripeSettings): Promise<Stripe> {
  const script = Object.assign(document.createElement('script'), { src: scriptUrl });
  await new Promise((resolve, reject) => {
    script.addEventListener('load', resolve);
    script.addEventListener('error', () => {
      script.remove();
      reject(new Error(`Cannot load ${scriptUrl}`));
    });
    document.head.append(script);
  });
  return (Reflect.get(window, 'Stripe') as (key: string) => Stripe)(publishableKey);
}

function amountOf({ amount, currency }: Money): number {
  return Math.round(amount * (FACTORS[currency] ?? 1));
}
