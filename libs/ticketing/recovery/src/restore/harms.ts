/** What makes a restore harmful, by the name with which an operator accepts it. */
export const HARMS = {
  'other-shop': 'this shop has orders, and nothing in common with the backup',
  'lost-orders': 'confirmed orders are neither in the backup nor in the log',
  'cancelled-orders': 'seats of the backup have been sold again',
  'revived-tickets': 'used or cancelled tickets would open the door again',
  'invalid-tickets': 'tickets are signed with a secret that this shop lacks',
  'missing-rows': 'the dump leaves out the rows of a table',
  'changed-access': 'an owner, grant or publication of the tables cannot be kept',
  'no-undo': 'the present tables cannot be saved first',
} as const;

export type HarmName = keyof typeof HARMS;
