/**
 * An operator can issue an order to a guest, who pays nothing, or at the box office, which takes the money itself. The kind
 * stands where other orders have the reference of their payment, so every record and row of the order has it.
 */
export const issueKinds = ['guest', 'box-office'] as const;
export type IssueKind = (typeof issueKinds)[number];

/** Returns null for the payment of an order that a buyer has placed. */
export function issueKindOf(paymentReference: string | null | undefined): IssueKind | null {
  return issueKinds.find((kind) => kind === paymentReference) ?? null;
}

/** Returns what the payment provider has authorized for these seats. It knows nothing of an issued order. */
export function authorizedAmount(
  paymentReference: string | null,
  seats: readonly { readonly amount: number }[],
): number {
  return issueKindOf(paymentReference) === null ? seats.reduce((sum, { amount }) => sum + amount, 0) : 0;
}
