/** The first SCRAM users of a cluster. Kafka creates them with `kafka-storage.sh format --add-scram`. */
import { randomBytes } from 'node:crypto';
import { MIN_SCRAM_ITERATIONS, ScramMechanism } from '@seatlog/kafka-protocol';
import type { MetadataImage, MetadataRecord } from '@seatlog/metadata-quorum';
import { ConfigError } from './config-error.ts';
import type { BrokerConfigValues } from './definitions.ts';

const KEY = 'seatlog.scram.initial.credentials';
const CREDENTIAL = /\s*([\w-]+)=\[name=("[^"]+"|[^,\]"]+),password=("[^"]+"|[^,\]"]+)\]\s*(?:,|$)/gy;
const SALT_BYTES = 16;

export function parseInitialCredentials(values: BrokerConfigValues) {
  const text = values[KEY] ?? '';
  if (/=\s*[“”„‘]/.test(text)) throw new ConfigError(KEY, 'has typographic quotes; replace them with "');
  if (text.replace(CREDENTIAL, '') !== '') {
    throw new ConfigError(KEY, 'must be a list of entries such as SCRAM-SHA-512=[name=admin,password="secret"]');
  }
  return Array.from(text.matchAll(CREDENTIAL), ([, mechanism = '', name = '', password = '']) => {
    const scram = ScramMechanism.forName(mechanism);
    if (scram === undefined) throw new ConfigError(KEY, `${mechanism} is neither SCRAM-SHA-256 nor SCRAM-SHA-512`);
    return { scram, name: name.replaceAll('"', ''), password: password.replaceAll('"', '') };
  });
}

/** Returns no records if the cluster has credentials, so that a changed password stays changed. */
export function initialCredentialRecords(values: BrokerConfigValues, image: MetadataImage): MetadataRecord[] {
  if (image.scramCredentials.size > 0) return [];
  return parseInitialCredentials(values).map(({ scram, name, password }) => {
    const salt = randomBytes(SALT_BYTES);
    const iterations = MIN_SCRAM_ITERATIONS;
    const keys = scram.keys(scram.saltPasswordSync(password, salt, iterations));
    return { type: 'UserScramCredentialRecord', name, mechanism: scram.code, salt, iterations, ...keys };
  });
}
