/** Names the organiser in every mail: its logo above the text, and its contact and links below. */
import type { StoredLogo } from '@seatlog/booking-database';
import type { Organiser } from '@seatlog/seating-plans';
import type { Content } from './content.ts';
import type { Block } from './layout.ts';

const LOGO_CID = 'logo@seatlog';
/** The mails that are written together share their logo. */
const encodedLogos = new WeakMap<StoredLogo, string>();

/** The logo is attached, because mail programs do not load images from the web until their user agrees. */
export function withOrganiser(content: Content, organiser: Organiser, logo: StoredLogo | null): Content {
  const blocks = [...content.blocks, ...footerOf(organiser)];
  if (logo === null) return { ...content, blocks };
  const { format, width, height, bytes } = logo;
  const encoded = encodedLogos.getOrInsertComputed(logo, () => bytes.toString('base64'));
  const file = { filename: `logo.${format}`, contentType: `image/${format}`, content: encoded };
  return {
    ...content,
    blocks: [{ type: 'logo', text: organiser.name, cid: LOGO_CID, width, height }, ...blocks],
    attachments: [...(content.attachments ?? []), { ...file, cid: LOGO_CID }],
  };
}

function footerOf({ name, email, phone, website, terms, privacy }: Organiser): Block[] {
  const reference = (text: string, url: string | undefined): Block[] =>
    url === undefined ? [] : [{ type: 'reference', text, url }];
  return [
    { type: 'footer', text: `Organised by ${name}` },
    ...(email === undefined ? [] : reference(email, `mailto:${encodeURIComponent(email).replace('%40', '@')}`)),
    ...(phone === undefined ? [] : [{ type: 'reference', text: phone } as const]),
    ...reference('Website', website),
    ...reference('Terms', terms),
    ...reference('Privacy', privacy),
  ];
}
