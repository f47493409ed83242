/**
 * Replaces Stripe.js, which no test may load. Its form is one text field, whose value becomes the token. The options of
 * the form are in `window.stripeOptions`.
 */
export const STRIPE_STAND_IN = `
window.Stripe = (key) => {
  const input = Object.assign(document.createElement('input'), { className: 'field', ariaLabel: 'Card number' });
  return {
    elements(options) {
      window.stripeOptions = { key, ...options };
      return {
        create: () => ({ mount: (node) => node.append(input), destroy: () => input.remove() }),
        update: (changes) => Object.assign(window.stripeOptions, changes),
        submit: async () => (input.value === '' ? { error: { message: 'Your card number is incomplete.' } } : {}),
      };
    },
    createConfirmationToken: async () => ({ confirmationToken: { id: input.value } }),
  };
};`;
