/** NOTIFY channel for commits that add messages to the outbox. */
export const OUTBOX_CHANNEL = 'seatlog_outbox';

/** The payload that says only that the outbox is no longer empty. Any other notification asks the relay to hurry. */
export const FIRST_MESSAGE = 'first';
