/** What choosing files does to an upload. Only a new event file replaces what the organiser has typed. */
import type { EventUpload, UploadedFile } from '@seatlog/contracts';

export interface Editor {
  readonly shownText: string;
  /** The text was proposed, and its event is in the shop. */
  readonly isDone: boolean;
}

const PLAN_LINE = /^plan:.*$/m;
const SECTIONS = /^sections:.*\n(?:[ -].*\n)*/m;

export function withFiles(upload: EventUpload, chosen: readonly UploadedFile[], editor: Editor): EventUpload {
  const { timeZone } = upload;
  const kept = upload.files.filter((file) => !chosen.some(({ name }) => name === file.name));
  if (chosen.some(isEventFile)) return { timeZone, files: [...chosen, ...kept.filter((file) => !isEventFile(file))] };
  const files = [...chosen, ...kept];
  const plan = chosen.find((file) => !isLogo(file));
  if (plan === undefined) return { ...upload, files };
  if (editor.isDone) return { timeZone, files: chosen };
  if (upload.text === undefined && !kept.some(isEventFile))
    return { timeZone, files: [...chosen, ...kept.filter(isLogo)] };
  const text = upload.text ?? editor.shownText;
  if (names(text, plan) || text.trimStart().startsWith('{')) return { ...upload, files };
  const changed = withPlan(text, plan.name);
  const isUsed = (file: UploadedFile): boolean => isEventFile(file) || isLogo(file) || names(changed, file);
  return { timeZone, text: changed, files: [...chosen, ...kept.filter(isUsed)] };
}

/** Makes the text describe another event. An id has no character that is special in a pattern. */
export function withId(text: string, from: string, to: string): string {
  return text.replace(
    new RegExp(`((?:^|[{,] *|^ *(?="))["']?id["']? *: *)["']?${from}(?![\\w-])["']?`, 'm'),
    `$1"${to}"`,
  );
}

/** Sections that the text describes itself become a comment, because they cannot be used together with a plan. */
function withPlan(text: string, name: string): string {
  const line = `plan: ${JSON.stringify(name)}`;
  if (PLAN_LINE.test(text)) return text.replace(PLAN_LINE, () => line);
  const lines = `${text.replace(/\n$/, '')}\n`;
  if (!SECTIONS.test(lines)) return `${lines}${line}\n`;
  return lines.replace(SECTIONS, (sections) => `${line}\n${sections.replaceAll(/^(?=.)/gm, '# ')}`);
}

function names(text: string, { name }: UploadedFile): boolean {
  const paths = [...text.matchAll(/^(?:plan|drawing): *(.*?)(?: #.*)?$/gm)].map(([, path = '']) =>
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
