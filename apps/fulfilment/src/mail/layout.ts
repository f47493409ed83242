/** A mail is a list of blocks, from which both its HTML and its plain text are made. All text is escaped here. */

export type Block =
  | { readonly type: 'title' | 'heading' | 'text' | 'note'; readonly text: string }
  | { readonly type: 'link'; readonly text: string; readonly url: string }
  /** A further line of the footer. */
  | { readonly type: 'reference'; readonly text: string; readonly url?: string }
  /** `notes` are about the seat, such as a restricted view. */
  | { readonly type: 'ticket'; readonly text: string; readonly cid: string; readonly notes?: readonly string[] }
  /** The first line of the footer. */
  | { readonly type: 'footer'; readonly text: string }
  /** Its size is in pixels, and its text replaces it in programs that show no images. */
  | {
      readonly type: 'logo';
      readonly text: string;
      readonly cid: string;
      readonly width: number;
      readonly height: number;
    };

/** Mail programs ignore style sheets. */
const STYLES = {
  page: 'margin:0;padding:24px 16px;background:#f8f6f0;color:#1b1a18;font:16px/1.5 system-ui,Arial,sans-serif',
  column: 'max-width:560px;margin:0 auto;overflow-wrap:anywhere;word-break:break-word',
  title: 'margin:0 0 16px;font-size:26px;line-height:1.2',
  heading: 'margin:20px 0 4px;font-size:20px;line-height:1.3',
  text: 'margin:4px 0',
  note: 'margin:12px 0;color:#5d5952;font-size:14px',
  ticket:
    'margin:16px 0;padding:16px;border:1px solid #8c867b;border-radius:4px;background:#fff;text-align:center;font-weight:700;page-break-inside:avoid',
  link: 'display:inline-block;margin:8px 0;padding:10px 16px;border-radius:4px;background:#b3201b;color:#fff;font-weight:700;text-decoration:none',
  footer: 'margin:24px 0 4px;padding-top:16px;border-top:1px solid #dcd7cb;font-size:14px;font-weight:700',
  reference: 'margin:4px 0;color:#5d5952;font-size:14px',
  logo: 'display:block;margin:0 0 20px;border:6px solid #fff;border-radius:4px;background:#fff',
} as const;

/** A logo is scaled down to fit. */
const LOGO_BOX = { width: 220, height: 56 } as const;

const escape = (text: string): string => text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);

export function toHtml(blocks: readonly Block[]): string {
  const content = `<div style="${STYLES.page}"><div style="${STYLES.column}">${blocks.map(blockToHtml).join('\n')}</div></div>`;
  const head = '<meta charset="utf-8"><meta name="viewport" content="width=device-width">';
  return `<!doctype html><html lang="en"><head>${head}</head><body style="margin:0">${content}</body></html>`;
}

function blockToHtml(block: Block): string {
  const text = escape(block.text).replaceAll('\n', '<br>');
  const style = `style="${STYLES[block.type]}"`;
  switch (block.type) {
    case 'title':
      return `<h1 ${style}>${text}</h1>`;
    case 'heading':
      return `<h2 dir="auto" ${style}>${text}</h2>`;
    case 'link':
      return `<a href="${escape(block.url)}" target="_blank" rel="noreferrer" ${style}>${text}</a>`;
    case 'reference':
      if (block.url === undefined) return `<p ${style}>${text}</p>`;
      return `<p ${style}><a href="${escape(block.url)}" target="_blank" rel="noreferrer" style="color:inherit">${text}</a></p>`;
    case 'logo': {
      // Outlook takes the size only from the attributes.
      const scale = Math.min(1, LOGO_BOX.width / block.width, LOGO_BOX.height / block.height);
      const size = `width="${Math.round(block.width * scale) || 1}" height="${Math.round(block.height * scale) || 1}"`;
      return `<img src="cid:${block.cid}" ${size} alt="${text}" ${style}>`;
    }
    case 'ticket':
      return `<div ${style}>${text}${(block.notes ?? []).map((note) => `<br><span style="color:#b3201b">${escape(note)}</span>`).join('')}<br><img src="cid:${block.cid}" width="222" height="222" alt="QR code of the ticket"></div>`;
    default:
      return `<p dir="auto" ${style}>${text}</p>`;
  }
}

export function toText(blocks: readonly Block[]): string {
  return `${blocks.flatMap(blockToText).join('\n\n')}\n`;
}

function blockToText(block: Block): string[] {
  if (block.type === 'logo') return [];
  if (block.type === 'ticket') return [[block.text, ...(block.notes ?? [])].join('\n')];
  const { text, url = '' }: { readonly text: string; readonly url?: string } = block;
  // The text of a link to an e-mail address is that address.
  return [url === '' || url.startsWith('mailto:') ? text : `${text}: ${url}`];
}
