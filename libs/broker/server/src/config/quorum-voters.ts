import type { QuorumVoter } from '@seatlog/metadata-quorum';
import { InputError, parseAddress, quoted } from '@seatlog/runtime';
import { ConfigError } from './config-error.ts';

const KEY = 'controller.quorum.voters';
const MAX_NODE_ID = 2_147_483_647;

export function parseVoters(texts: readonly string[]): readonly QuorumVoter[] {
  const voters = texts.map(parseVoter);
  const seen = new Set<number>();
  for (const { id } of voters) {
    if (seen.has(id)) throw new ConfigError(KEY, `duplicate node id ${id}`);
    seen.add(id);
  }
  return voters;
}

function parseVoter(text: string): QuorumVoter {
  const [, id, address = ''] = /^(\d{1,10})\s*@(.*)$/.exec(text) ?? [];
  try {
    if (Number(id) <= MAX_NODE_ID) return { id: Number(id), ...parseAddress(address) };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
  }
  throw new ConfigError(KEY, `${quoted(text)} is not of the form id@host:port`);
}
