/** The tracks of the line, and the one that a request takes. */
import type { FastifyRequest, RouteOptions } from 'fastify';
import type { Lane } from '../http/lanes.ts';

/** The lanes `paying` and `shopping` have a track for each gate. Their requests without a cookie are those of programs. */
export type TrackName = `${'paying' | 'shopping' | 'program'} ${'writes' | 'reads'}` | 'waiting' | 'arriving';

export interface Track {
  readonly name: TrackName;
  readonly isWrite: boolean;
  readonly isProgram: boolean;
  /** Whether its visitors are still in front of the shop. */
  readonly isOfQueue: boolean;
}

type ReadsAndWrites = Readonly<Record<'reads' | 'writes', Track>>;

const shopTracks = (buyer: 'paying' | 'shopping' | 'program'): ReadsAndWrites => ({
  reads: { name: `${buyer} reads`, isWrite: false, isProgram: buyer === 'program', isOfQueue: false },
  writes: { name: `${buyer} writes`, isWrite: true, isProgram: buyer === 'program', isOfQueue: false },
});
const queueTrack = (name: TrackName): Track => ({ name, isWrite: false, isProgram: false, isOfQueue: true });

export const TRACKS = {
  paying: shopTracks('paying'),
  shopping: shopTracks('shopping'),
  program: shopTracks('program'),
  waiting: queueTrack('waiting'),
  arriving: queueTrack('arriving'),
} as const;

/** Returns null for a request that does not wait. */
export function trackOf(request: FastifyRequest, hasPlace: (request: FastifyRequest) => boolean): Track | null {
  const lane = request.is404 ? 'arriving' : laneOf(request.routeOptions.config);
  if (lane === 'express') return null;
  if (lane === 'arriving') return TRACKS.arriving;
  if (lane === 'waiting') return hasPlace(request) ? TRACKS.waiting : TRACKS.arriving;
  const { reads, writes } = request.headers.cookie === undefined ? TRACKS.program : TRACKS[lane];
  return isReading(request.method) ? reads : writes;
}

export function laneOf(config: RouteOptions['config']): Lane {
  return (config?.lane as Lane | undefined) ?? 'shopping';
}

export function isReading(method: string): boolean {
  return method === 'GET' || method === 'HEAD';
}
