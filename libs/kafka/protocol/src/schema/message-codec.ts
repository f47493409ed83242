import type { ByteReader } from '../byte-reader.ts';
import type { ByteWriter } from '../byte-writer.ts';
import { ProtocolError } from '../protocol-error.ts';
import type { StructCodec } from './codec.ts';
import type { Fields } from './field.ts';
import { compileStruct } from './struct-codec.ts';
import { includesVersion, type VersionInterval } from './version-range.ts';

export interface MessageCodec<Output, Input> {
  read(reader: ByteReader, version: number): Output;
  write(writer: ByteWriter, version: number, value: Input): void;
}

export function compileMessage<Output, Input>(
  name: string,
  fields: Fields,
  supportedVersions: VersionInterval,
  flexibleVersions: VersionInterval,
): MessageCodec<Output, Input> {
  if (supportedVersions.to === Number.MAX_SAFE_INTEGER) {
    throw new TypeError(`${name} needs a maximum version`);
  }
  // A version is compiled at its first use, because a process uses few of the several hundred that exist.
  const byVersion: StructCodec[] = [];
  const codecOf = (version: number): StructCodec => {
    if (includesVersion(supportedVersions, version))
      return (byVersion[version] ??= compileStruct(name, fields, version, includesVersion(flexibleVersions, version)));
    throw new ProtocolError(
      'UNSUPPORTED_VERSION',
      `${name} version ${version} is not supported; supported versions: ${supportedVersions.from}-${supportedVersions.to}`,
    );
  };
  // Compiles the newest version at once, so that an invalid declaration fails here.
  codecOf(supportedVersions.to);
  return {
    // Safe cast, because type and codec come from the same declaration.
    read: (reader, version) => codecOf(version).read(reader) as Output,
    write: (writer, version, value) => codecOf(version).write(writer, value),
  };
}
