import { randomBytes } from 'node:crypto';
import {
  checkPlan,
  EventFileError,
  type InputFile,
  MAX_EVENT_FILE_BYTES,
  type ParsedEvent,
  parseEvent,
  replacePlan,
  starterEvent,
} from '@seatlog/event-files';
import { decodeText, InputError, quoted } from '@seatlog/runtime';
import type { EventPreview, EventUpload, UploadedFile } from '@seatlog/contracts';

export interface ReadUpload extends Pick<EventPreview, 'eventFile' | 'problems' | 'warnings'> {
  /** null if there are problems. */
  readonly event: ParsedEvent | null;
}

/** Reads only the uploaded files, never those of the console's machine. Throws an `InputError` if it has no text to show. */
export function readUpload({ files, text, timeZone, formerPlan }: EventUpload): ReadUpload {
  const inputs = files.map(toInput);
  const own = findEventFile(inputs);
  const planFile = own === null ? inputs.find(({ name }) => !/\.(png|jpe?g)$/i.test(name)) : undefined;
  let checked: ReturnType<typeof checkPlan> | undefined;
  const plan = () => (checked ??= planFile && checkPlan(planFile));
  const shown =
    text ?? own?.text ?? starterEvent({ eventId: newEventId(planFile), localTimeZone: timeZone, plan: plan() });
  const name = own?.name ?? `${/^id: *"?([\w-]{1,48})"? *$/m.exec(shown)?.[1] ?? 'event'}.yaml`;
  const unused = new Set(inputs.filter((file) => file.name !== name));
  // Browsers do not send folders.
  const open = (path: string): InputFile => {
    const file = inputs.find(({ name }) => name.normalize() === path.split('/').at(-1)?.normalize());
    if (file === undefined) throw new InputError('FILE_NOT_FOUND', `${quoted(path)} was not uploaded`, 'choose it too');
    unused.delete(file);
    return file;
  };
  const adapted = formerPlan && replacePlan({ name, bytes: Buffer.from(shown) }, toInput(formerPlan), open);
  const eventFile: ReadUpload['eventFile'] = {
    name,
    text: adapted ?? shown,
    isProposed: own === null,
    ...(adapted && { isAdapted: true }),
  };
  try {
    const event = parseEvent({ name: eventFile.name, bytes: Buffer.from(eventFile.text) }, open);
    const ignored = [...unused].map(({ name }) => ({
      file: name,
      line: null,
      message: 'the event file does not name this file',
    }));
    return { eventFile, event, problems: [], warnings: [...event.warnings, ...ignored] };
  } catch (error) {
    if (!(error instanceof EventFileError)) throw error;
    // The plan is not read while the proposal has blanks, but the organiser should not wait for its problems.
    const hasBlanks = error.problems.some(({ file, message }) => file === name && message.endsWith(' is missing'));
    const early = hasBlanks && !/^columns:/m.test(shown) ? plan() : undefined;
    const problems = [...(early?.problems ?? []), ...error.problems];
    return { eventFile, event: null, problems, warnings: early?.warnings ?? [] };
  }
}

function toInput({ name, base64 }: UploadedFile): InputFile {
  return { name, bytes: Buffer.from(base64, 'base64') };
}

function findEventFile(files: readonly InputFile[]): { name: string; text: string } | null {
  const [file, ...others] = files.filter(isEventFile);
  if (others.length > 0)
    throw new InputError(
      'INVALID_VALUE',
      'The upload has several event files',
      'choose one, with its plan and its logo',
    );
  return file === undefined ? null : { name: file.name, text: decodeText(file.bytes, file.name) };
}

/** Has a random end, because many events use the same plan, and a known id would change the event that has it. */
function newEventId(plan: InputFile | undefined): string {
  const words = plan?.name
    .replace(/\.[^.]*$/, '')
    .normalize('NFKD')
    .toLowerCase()
    .replaceAll(/\p{M}/gu, '')
    .match(/[a-z0-9]+/g);
  return `${words?.join('-').slice(0, 40) ?? 'event'}-${randomBytes(3).toString('hex')}`;
}

function isEventFile({ name, bytes }: InputFile): boolean {
  if (/\.ya?ml$/i.test(name)) return true;
  return /\.json$/i.test(name) && bytes.length <= MAX_EVENT_FILE_BYTES && Buffer.from(bytes).includes('"startsAt"');
}
