/**
 * Event files with their pretix seating plans and seat lists, as docs/events.md describes them.
 *
 * ```ts
 * await applyEventDefinitions(database, [readEventFile('winter-jazz.yaml')]);
 * ```
 */
export { readCsvTable } from './csv-table.ts';
export { eventJsonSchema } from './event-schema.ts';
export { exportEvent } from './export-event.ts';
export { ONLY_TOTAL } from './label-cells.ts';
export { MAX_EVENT_FILE_BYTES, MAX_PLAN_BYTES } from './limits.ts';
export { type DecimalMark, decimalMarkOf, parseDecimal } from './numbers.ts';
export { type InputFile, type ParsedEvent, parseEvent } from './parse-event.ts';
export { EventFileError, formatProblem, listNames, Problems } from './problems.ts';
export {
  DEMO_EVENTS_FOLDER,
  type EventFile,
  eventFilesIn,
  readDemoEvents,
  readEventFile,
  readEventFiles,
} from './read-event-file.ts';
export { replacePlan } from './replace-plan.ts';
export { SCHEMA_FILE, checkPlan, starterEvent } from './starter-event.ts';
