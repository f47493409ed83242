/** HTML from template literals. Values are escaped unless they are `Markup`. */
import { readFileSync } from 'node:fs';
import type { Table } from './report.ts';

export interface Markup {
  readonly markup: string;
  /** The charts in it, each as an SVG document of its own. */
  readonly charts?: readonly { readonly title: string; readonly svg: string }[];
}

export type Content = Markup | string | number | false | null | undefined | readonly Content[];

export function html(parts: TemplateStringsArray, ...values: readonly Content[]): Markup {
  const markup = parts.map((part, index) => part.replace(/\n\s*/g, '\n') + render(values[index])).join('');
  return { markup, charts: chartsIn(values) };
}

function chartsIn(content: Content): NonNullable<Markup['charts']> {
  if (typeof content !== 'object' || content === null) return [];
  return 'markup' in content ? (content.charts ?? []) : content.flatMap(chartsIn);
}

/** One HTML file that needs neither scripts nor a network. */
export function page(title: string, subtitle: string, introduction: Content, sections: Content): Markup {
  const styles = readFileSync(new URL('report.css', import.meta.url), 'utf8').replace(/\s+/g, ' ');
  return html`<!doctype html>
    <html lang="en"><head><meta charset="utf-8">
    <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>${title} · Seatlog lab</title><style>${{ markup: styles }}</style></head>
    <body><header><p><svg viewBox="0 0 20 20" aria-hidden="true"><rect width="20" height="20" rx="4"/><path d="m5 10.5 3.5 3.5 6.5-7.5"/></svg>
    <b>Seatlog</b> lab</p><small>${subtitle}</small></header>
    <main>${introduction}<div class="sections">${sections}</div></main></body></html>
  `;
}

function render(content: Content): string {
  if (content === false || content === null || content === undefined) return '';
  if (typeof content !== 'object') return String(content).replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);
  return 'markup' in content ? content.markup : content.map(render).join('');
}

/** A wide table scrolls by itself, also with the keyboard, so that the page does not. */
export function htmlTable(label: string, [header = [], ...rows]: Table): Markup {
  const cell = (text: string): Markup => html`<td class="${text.startsWith('✗') && 'bad'}">${unbrokenUnits(text)}`;
  const body = rows.map(([first, ...others]) => html`<tr><th scope="row">${first}${others.map(cell)}`);
  return html`<div class="scroll" role="group" tabindex="0" aria-label="${label}">
    <table><thead><tr>${header.map((text) => html`<th>${text}`)}<tbody>${body}</table></div>`;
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

/** `guide` says how to read the content. */
export function section(title: string, guide: string, ...content: readonly Content[]): Markup {
  return html`<section><h2>${title}</h2><p class="guide">${withCode(guide)}</p>${content}</section>`;
}
