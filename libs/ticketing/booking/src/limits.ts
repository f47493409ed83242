export const MAX_SEATS_PER_ORDER = 6;
export const DEFAULT_SEATS_PER_ORDER = 6;
export const MAX_USER_ID_LENGTH = 64;
export const MAX_IDEMPOTENCY_KEY_LENGTH = 128;
