/** Serves web pages as `apps/web` builds them. Each file is read once, and then comes from memory. */
import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { brotliCompressSync, constants, gzipSync } from 'node:zlib';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { LRUCache } from 'lru-cache';
import { chooseEncoding } from './json-text.ts';

const NOT_BUILT = `The pages have not been built. Run this command, then reload:

    npm run build

The API works without the pages.
`;
const TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.jpg': 'image/jpeg',
  '.js': 'application/javascript; charset=utf-8',
  '.png': 'image/png',
  '.svg': 'image/svg+xml',
  '.webp': 'image/webp',
  '.woff2': 'font/woff2',
};
const ASSET_NAME = /^\w[\w.-]{0,200}$/;
/** How often the folder is checked for a new build. */
const BUILD_CHECK_MS = 1000;
/** Each change of an event leaves an outdated document behind. */
const MAX_DOCUMENTS = 500;
/** The highest quality would block the process for a tenth of a second. */
const BROTLI = { params: { [constants.BROTLI_PARAM_QUALITY]: 6 } };
const ENCODINGS = ['br', 'gzip'] as const;

interface EncodedFile {
  readonly headers: Readonly<Record<string, string>>;
  readonly plain: Buffer;
  readonly br: Buffer | null;
  readonly gzip: Buffer | null;
}

/** By directive of the content security policy: what a page may use, besides its own origin and its inline elements. */
export type AllowedSources = Readonly<Record<string, readonly string[]>>;

export interface PageDocument {
  readonly file: string;
  /** Documents with the same file and variant must be equal, because only the first is filled in. */
  readonly variant?: string;
  readonly fillIn?: (html: string) => string;
}

export class Pages {
  readonly #folder: string;
  readonly #allowed: AllowedSources;
  readonly #assets = new Map<string, EncodedFile>();
  readonly #documents = new LRUCache<string, EncodedFile>({ max: MAX_DOCUMENTS });
  #builtAt: number | undefined;
  #checkedAt = -Infinity;

  constructor(folder: string, allowed: AllowedSources = {}) {
    this.#folder = folder;
    this.#allowed = allowed;
  }

  /** Serves scripts, styles and fonts. Their names contain a hash of their content, so browsers never ask again. */
  serveAssets(server: FastifyInstance): void {
    server.get<{ Params: { name: string } }>('/assets/:name', { config: { lane: 'express' } }, ({ params }, reply) => {
      const asset = this.#assets.get(params.name) ?? this.#readAsset(params.name);
      if (asset === null) reply.callNotFound();
      else send(reply, asset);
    });
  }

  send(reply: FastifyReply, { file, variant = '', fillIn = (html) => html }: PageDocument): void {
    this.#forgetOutdated();
    const key = `${file} ${variant}`;
    let document = this.#documents.get(key);
    if (document === undefined) {
      const html = this.#read(file)?.toString();
      if (html === undefined) return void reply.status(503).type('text/plain; charset=utf-8').send(NOT_BUILT);
      // The policy comes from the built file, so that nothing that is filled in can run as a script.
      document = encodeDocument(fillIn(html), securityPolicy(html, this.#allowed));
      this.#documents.set(key, document);
    }
    send(reply, document);
  }

  #forgetOutdated(): void {
    if (performance.now() - this.#checkedAt < BUILD_CHECK_MS) return;
    this.#checkedAt = performance.now();
    const builtAt = statSync(path.join(this.#folder, 'index.html'), { throwIfNoEntry: false })?.mtimeMs;
    if (builtAt === this.#builtAt) return;
    this.#assets.clear();
    this.#documents.clear();
    this.#builtAt = builtAt;
  }

  #readAsset(name: string): EncodedFile | null {
    const plain = ASSET_NAME.test(name) ? this.#read(`assets/${name}`) : null;
    if (plain === null) return null;
    const headers = {
      'content-type': TYPES[path.extname(name)] ?? 'application/octet-stream',
      'cache-control': 'public, max-age=31536000, immutable',
    };
    const asset = { headers, plain, br: this.#read(`assets/${name}.br`), gzip: this.#read(`assets/${name}.gz`) };
    this.#assets.set(name, asset);
    return asset;
  }

  #read(name: string): Buffer | null {
    const file = path.join(this.#folder, name);
    return statSync(file, { throwIfNoEntry: false })?.isFile() ? readFileSync(file) : null;
  }
}

function send(reply: FastifyReply, file: EncodedFile): void {
  const available = ENCODINGS.filter((name) => file[name] !== null);
  const encoding = chooseEncoding(reply.request.headers, available);
  if (encoding !== undefined) void reply.header('content-encoding', encoding);
  void reply
    .headers(file.headers)
    .header('vary', 'accept-encoding')
    .send(file[encoding ?? 'plain']);
}

function encodeDocument(html: string, policy: string): EncodedFile {
  const headers = {
    'content-type': 'text/html; charset=utf-8',
    'cache-control': 'private, no-cache',
    'content-security-policy': policy,
  };
  const plain = Buffer.from(html);
  return { headers, plain, br: brotliCompressSync(plain, BROTLI), gzip: gzipSync(plain) };
}

function securityPolicy(html: string, allowed: AllowedSources): string {
  const hashesOf = (element: RegExp): string[] =>
    [...html.matchAll(element)].flatMap(([, text]) => (text ? `'sha256-${hash('sha256', text, 'base64')}'` : []));
  const inline: AllowedSources = {
    'script-src': hashesOf(/<script(?![^>]*application\/json)[^>]*>(.*?)<\/script>/gs),
    'style-src': hashesOf(/<style[^>]*>(.*?)<\/style>/gs),
    'img-src': ['data:'],
  };
  const directives = Object.keys({ ...allowed, ...inline }).flatMap((name) => {
    const sources = [...(allowed[name] ?? []), ...(inline[name] ?? [])];
    return sources.length === 0 ? [] : `${name} 'self' ${sources.join(' ')}`;
  });
  return ["default-src 'self'", ...directives, "frame-ancestors 'none'"].join('; ');
}
