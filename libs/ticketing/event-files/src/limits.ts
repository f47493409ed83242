export const MAX_SEATS_PER_EVENT = 200_000;
export const MAX_SEATS_PER_ROW = 10_000;
/** Of a pretix plan or a seat list. */
export const MAX_PLAN_BYTES = 50 * 2 ** 20;
export const MAX_EVENT_FILE_BYTES = 2 ** 20;
/** Each of sections, categories and shapes of a plan. */
export const MAX_PARTS = 5000;
export const MAX_LABEL_LENGTH = 100;
export const MAX_TEXT_LENGTH = 200;
export const MAX_DESCRIPTION_LENGTH = 2000;
export const MAX_LINK_LENGTH = 2000;
/** Every mail has a copy of the logo. */
export const MAX_LOGO_BYTES = 200 * 2 ** 10;
/** Of each side. */
export const MAX_LOGO_PIXELS = 2000;
export const MAX_COORDINATE = 10_000_000;
/** Reading stops there, because a wrong file has a problem in every line. */
export const MAX_PROBLEMS = 1000;
/** Of all entries of `prices`, `blocked` and `flags` together. A seat counts each time that it is named. */
export const MAX_SELECTED_SEATS = 2_000_000;
/** Of YAML and JSON. */
export const MAX_DEPTH = 64;
/** Names, values and punctuation of an event file. Each of them may be a syntax error, which costs a kilobyte. */
export const MAX_TOKENS = 300_000;
/** Of each file. */
export const MAX_LINES = 4_000_000;
/** Anchors and aliases together. Resolving them takes quadratic time. */
export const MAX_ALIASES = 20_000;
/** Of an event file whose aliases are replaced by what they stand for. */
export const MAX_EXPANDED_LENGTH = 1_200_000;
/** Of a pretix plan, in which a seat has about eight. */
export const MAX_PLAN_VALUES = 3_000_000;
/** Of all polygons of a plan. */
export const MAX_CORNERS = 200_000;
export const MAX_COLUMNS = 200;
/** Of a seat list, including empty ones. */
export const MAX_CELLS = 4_000_000;
/** Of a cell or a text of a plan, before spaces are removed from it. */
export const MAX_RAW_LENGTH = 1000;
