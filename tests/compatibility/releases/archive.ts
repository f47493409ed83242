/**
 * The data of one release, as `<commit>.tar.zst` in this folder. `tar -xf` unpacks it:
 *
 *     demo/              the demo's folder: the broker's log directory, the layout, the secrets and the provider's file
 *     database.json      all rows
 *     redis.json         all keys
 *     expected.json      what the release reported about this data, with its tokens
 *     journal.jsonl      the journal of the smoke test
 *     event/             event files with their seat list, if the release reads such files
 *     load-run/          a load test, if the release reads event files
 *     lab-run/           if the release has a lab
 *     calibration.json   only in the archives of some releases, and unused
 */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import type { SeatingPlan } from '@seatlog/contracts';
import type { LogDigest } from './log-digest.ts';

const EXTENSION = '.tar.zst';
const MAX_TAR_BYTES = 2 ** 28;

export interface Expected {
  /** A data directory opens only in the major version of PostgreSQL that wrote it. */
  readonly postgresMajor: number;
  readonly logs: LogDigest;
  /** The body of `GET /events`. */
  readonly events: readonly { readonly eventId: string; readonly seats: number; readonly priceFrom: number }[];
  /** The status of orders by their status URL, once the work that the release has left is done. */
  readonly statuses: Readonly<Record<string, string>>;
  /** An order that was accepted, with its session if the release has sessions. */
  readonly accepted: { readonly request: OrderRequest; readonly response: unknown };
  /** The seating plans by event, if the release has event files. */
  readonly halls?: Readonly<Record<string, SeatingPlan>>;
  readonly ownEvent?: OwnEventSale;
  readonly upcomingSale?: UpcomingSale;
  /** From release 0.10.0 on. One of them is paused. */
  readonly openQueues?: readonly OpenQueue[];
}

export interface OpenQueue {
  readonly eventId: string;
  /** What the operator has set. */
  readonly setting: object;
  /** The first sessions that have taken a place. */
  readonly visitors: readonly { readonly session: OrderRequest['headers']; readonly number: number }[];
}

/** A sale that has not started, if the release's operator can set the pace. */
export interface UpcomingSale {
  readonly pace: number;
  /** The headers of each session that has asked for a place, and the response. */
  readonly visitors: readonly { readonly session: OrderRequest['headers']; readonly place: unknown }[];
}

/** Orders of the event in `event/`, as their status URLs. */
export interface OwnEventSale {
  /** Paid and mailed. Its first ticket has been admitted. */
  readonly admitted: string;
  readonly ticketCodes: readonly string[];
  /** The headers of the session that has placed the admitted order. */
  readonly session: OrderRequest['headers'];
  /** Cancelled after its capture. */
  readonly refunded: string;
  /** Only in the log. Its payment is authorized, and its contact is in Redis. */
  readonly unprocessed: string;
}

export interface OrderRequest {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export function listReleases(): readonly string[] {
  const archives = readdirSync(import.meta.dirname).filter((file) => file.endsWith(EXTENSION));
  return archives.map((file) => file.slice(0, -EXTENSION.length));
}

export const archiveOf = (release: string): string => join(import.meta.dirname, release + EXTENSION);

/** Throws if the files contain one of the `privateTexts`. */
export function pack(release: string, folder: string, privateTexts: readonly string[]): void {
  const tar = execFileSync('tar', ['--numeric-owner', '-cf', '-', '-C', folder, '.'], { maxBuffer: MAX_TAR_BYTES });
  const found = privateTexts.find((text) => tar.includes(text));
  if (found !== undefined) {
    throw new Error(
      `These files contain ${found}:\n${execFileSync('grep', ['-rlF', found, folder], { encoding: 'utf8' })}`,
    );
  }
  const params = { [constants.ZSTD_c_compressionLevel]: 19 };
  writeFileSync(archiveOf(release), zstdCompressSync(tar, { params }));
}

export function unpack(release: string, folder: string): void {
  const input = zstdDecompressSync(readFileSync(archiveOf(release)));
  execFileSync('tar', ['--no-same-owner', '-xf', '-', '-C', folder], { input });
}

export const readJson = (...path: readonly string[]): unknown => JSON.parse(readFileSync(join(...path), 'utf8'));
