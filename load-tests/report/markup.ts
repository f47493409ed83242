/** HTML from template literals. Values are escaped unless they are `Markup`. */
import type { Table } from './tables.ts';

export interface Markup {
  readonly markup: string;
}

export type Content = Markup | string | number | false | null | undefined | readonly Content[];

export function html(parts: TemplateStringsArray, ...values: readonly Content[]): Markup {
  return { markup: parts.map((part, index) => part.replace(/\n\s*/g, '\n') + render(values[index])).join('') };
}

function render(content: Content): string {
  if (content === false || content === null || content === undefined) return '';
  if (typeof content !== 'object') return String(content).replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);
  return 'markup' in content ? content.markup : content.map(render).join('');
}

/** A wide table scrolls by itself, also with the keyboard, so that the page does not. */
export function scrollable(label: string, table: Markup): Markup {
  return html`<div class="scroll" role="group" tabindex="0" aria-label="${label}">${table}</div>`;
}

export function htmlTable(label: string, [header = [], ...rows]: Table): Markup {
  const body = rows.map(
    ([first, ...others]) => html`<tr><th scope="row">${first}${others.map((text) => html`<td>${text}`)}`,
  );
  return scrollable(label, html`<table><thead><tr>${header.map((text) => html`<th>${text}`)}<tbody>${body}</table>`);
}

export function foldedTable(label: string, table: Table): Markup {
  return html`<details><summary>${label}</summary>${htmlTable(label, table)}</details>`;
}

/** Keeps each number on one line with its unit. */
export const unbrokenUnits = (text: string): string => text.replace(/(?<=\d) (?=m?s\b|%)/g, '\u00a0');

/** Keeps the name of each flag on one line, because a browser would break it after any hyphen. */
export function unbrokenFlags(text: string): Content {
  return text
    .split(/(--[a-z][a-z\d-]*)/)
    .map((part, index) => (index % 2 === 0 ? part : html`<span class="flag">${part}</span>`));
}

/** Marks what is between backticks as code. */
export function withCode(text: string): Content {
  return text
    .split('`')
    .map(unbrokenFlags)
    .map((part, index) => (index % 2 === 0 ? part : html`<code>${part}</code>`));
}

export function list(items: readonly string[]): Content {
  return items.length > 0 && html`<ul>${items.map((item) => html`<li>${unbrokenFlags(item)}`)}</ul>`;
}

export interface SectionOptions {
  readonly title: string;
  /** How to read the content. */
  readonly guide: string;
  readonly isWide?: boolean;
  /** Writes TOO NOISY across the content. */
  readonly isWorthless?: boolean;
}

export function section({ title, guide, isWide, isWorthless }: SectionOptions, ...content: readonly Content[]): Markup {
  return html`<section class="${isWide && 'wide'} ${isWorthless && 'worthless'}">
    <h2>${title}</h2><p class="guide">${withCode(guide)}</p>${content}</section>`;
}

/** A section of the whole width. An empty table has none. */
export function tableSection(title: string, guide: string, table: Table, style = ''): Content {
  const content = html`<div class="${style}">${htmlTable(title, table)}</div>`;
  return table.length > 0 && section({ title, guide, isWide: true }, content);
}
