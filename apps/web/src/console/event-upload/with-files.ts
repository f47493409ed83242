/** What choosing files does to an upload. Only a new event file replaces what the organiser has typed. */
import type { EventUpload, UploadedFile } from '@seatlog/contracts';

export interface Editor {
  readonly shownText: string;
  /** The text has been applied, so a plan begins the next event. */
  readonly isDone: boolean;
  /** It was opened with the exported files of an event. */
  readonly isChange?: boolean;
}

const PLAN_LINE = /^plan:.*$/m;
const SECTIONS = /^sections:.*\n(?:[ -].*\n)*/m;

export function withFiles(upload: EventUpload, chosen: readonly UploadedFile[], editor: Editor): EventUpload {
  const { timeZone } = upload;
  const kept = upload.files.filter((file) => !chosen.some(({ name }) => name === file.name));
  if (chosen.some(isEventFile)) return { timeZone, files: [...chosen, ...kept.filter((file) => !isEventFile(file))] };
  const files = [...chosen, ...kept];
  const plan = chosen.find((file) => !isLogo(file));
  if (editor.isDone) return { timeZone, files: chosen };
  if (plan === undefined) return { ...upload, files };
  if (upload.text === undefined && !kept.some(isEventFile))
    return { timeZone, files: [...chosen, ...kept.filter(isLogo)] };
  const text = upload.text ?? editor.shownText;
  if (names(text, plan, 'drawing') || text.trimStart().startsWith('{')) return { ...upload, files };
  const changed = names(text, plan, 'plan') ? text : withPlan(text, plan.name);
  const replaced = editor.isChange ? upload.files.find((file) => names(text, file, 'plan')) : undefined;
  // It stays until the text has been adapted, which a new plan with mistakes prevents.
  const formerPlan = upload.formerPlan ?? replaced;
  const isUsed = (file: UploadedFile): boolean => isEventFile(file) || isLogo(file) || names(changed, file);
  return { timeZone, formerPlan, text: changed, files: [...chosen, ...kept.filter(isUsed)] };
}

/** Makes the text describe another event. An id has no character that is special in a pattern. */
export function withId(text: string, from: string, to: string): string {
  return text.replace(
    new RegExp(`((?:^|[{,] *|^ *(?="))["']?id["']? *: *)["']?${from}(?![\\w-])["']?`, 'm'),
    `$1"${to}"`,
  );
}

/** The end is random, like that of a proposed id. */
export function withNewId(text: string, eventId: string): string {
  const end = crypto
    .getRandomValues(new Uint8Array(3))
    .reduce((hex, byte) => hex + byte.toString(16).padStart(2, '0'), '');
  return withId(text, eventId, `${eventId.replace(/-[\da-f]{6}$/, '').slice(0, 40)}-${end}`);
}

/** Sections that the text describes itself become a comment, because they cannot be used together with a plan. */
function withPlan(text: string, name: string): string {
  const line = `plan: ${JSON.stringify(name)}`;
  if (PLAN_LINE.test(text)) return text.replace(PLAN_LINE, () => line);
  const lines = `${text.replace(/\n$/, '')}\n`;
  if (!SECTIONS.test(lines)) return `${lines}${line}\n`;
  return lines.replace(SECTIONS, (sections) => `${line}\n${sections.replaceAll(/^(?=.)/gm, '# ')}`);
}

function names(text: string, { name }: UploadedFile, setting = 'plan|drawing'): boolean {
  const paths = [...text.matchAll(new RegExp(`^(?:${setting}): *(.*?)(?: #.*)?$`, 'gm'))].map(([, path = '']) =>
    path.trim().replace(/^(["'])(.*)\1$/, '$2'),
  );
  return paths.some((path) => path.split(/[/\\]/).at(-1)?.normalize() === name.normalize());
}

function isEventFile({ name, base64 }: UploadedFile): boolean {
  return /\.ya?ml$/i.test(name) || (/\.json$/i.test(name) && atob(base64).includes('"startsAt"'));
}

function isLogo({ name }: UploadedFile): boolean {
  return /\.(png|jpe?g)$/i.test(name);
}
