export const MAX_SEATS_PER_EVENT = 200_000;
export const MAX_SEATS_PER_ROW = 10_000;
/** Of a pretix plan or a seat list. */
export const MAX_PLAN_BYTES = 50 * 2 ** 20;
export const MAX_EVENT_FILE_BYTES = 2 ** 20;
/** Each of sections, categories and shapes of a plan. */
export const MAX_PARTS = 5000;
export const MAX_LABEL_LENGTH = 100;
export const MAX_TEXT_LENGTH = 200;
export const MAX_COORDINATE = 10_000_000;
/** Reading stops there, because a wrong file has a problem in every line. */
export const MAX_PROBLEMS = 1000;
