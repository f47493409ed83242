/** Control records of the metadata log and its snapshots. They describe the log itself, not the cluster. */
import {
  ByteReader,
  ControlRecordType,
  defineRecord,
  field,
  leaderChangeMessage,
  type RecordOf,
} from '@seatlog/kafka-protocol';
import { MetadataError } from '../metadata-error.ts';

const { array, int16, int32, int64, string, struct, uint16, uuid } = field;

/** First record of each epoch. */
export interface LeaderChange {
  readonly type: 'LeaderChange';
  readonly leaderId: number;
  readonly voters: readonly number[];
  readonly grantingVoters: readonly number[];
}

export interface SnapshotHeader {
  readonly type: 'SnapshotHeader';
  readonly lastContainedLogTimestamp: number;
}

export interface SnapshotFooter {
  readonly type: 'SnapshotFooter';
}

/** Version of the raft protocol; 0 means that the voters are configured statically. */
export interface KraftVersion {
  readonly type: 'KraftVersion';
  readonly kraftVersion: number;
}

export interface KraftVoters {
  readonly type: 'KraftVoters';
  readonly voters: RecordOf<typeof votersRecord>['voters'];
}

export type QuorumControlRecord = LeaderChange | SnapshotHeader | SnapshotFooter | KraftVersion | KraftVoters;

const controlTypes: Readonly<Record<QuorumControlRecord['type'], number>> = {
  LeaderChange: ControlRecordType.leaderChange,
  SnapshotHeader: ControlRecordType.snapshotHeader,
  SnapshotFooter: ControlRecordType.snapshotFooter,
  KraftVersion: ControlRecordType.kraftVersion,
  KraftVoters: ControlRecordType.voters,
};

const snapshotHeaderRecord = defineRecord({
  name: 'SnapshotHeaderRecord',
  validVersions: '0',
  flexibleVersions: '0+',
  fields: { version: int16('0+'), lastContainedLogTimestamp: int64('0+') },
});

const snapshotFooterRecord = defineRecord({
  name: 'SnapshotFooterRecord',
  validVersions: '0',
  flexibleVersions: '0+',
  fields: { version: int16('0+') },
});

const kraftVersionRecord = defineRecord({
  name: 'KRaftVersionRecord',
  validVersions: '0',
  flexibleVersions: '0+',
  fields: { version: int16('0+'), kRaftVersion: int16('0+') },
});

const votersRecord = defineRecord({
  name: 'VotersRecord',
  validVersions: '0',
  flexibleVersions: '0+',
  fields: {
    version: int16('0+'),
    voters: array('0+', {
      voterId: int32('0+'),
      voterDirectoryId: uuid('0+'),
      endpoints: array('0+', { name: string('0+'), host: string('0+'), port: uint16('0+') }),
      kRaftVersionFeature: struct('0+', {
        minSupportedVersion: int16('0+'),
        maxSupportedVersion: int16('0+'),
      }),
    }),
  },
});

export function encodeControlRecord(record: QuorumControlRecord): {
  readonly type: number;
  readonly value: Uint8Array;
} {
  return { type: controlTypes[record.type], value: valueOf(record) };
}

function valueOf(record: QuorumControlRecord): Uint8Array {
  switch (record.type) {
    case 'LeaderChange':
      return leaderChangeMessage.encode(
        {
          version: 0,
          leaderId: record.leaderId,
          voters: record.voters.map((voterId) => ({ voterId })),
          grantingVoters: record.grantingVoters.map((voterId) => ({ voterId })),
        },
        0,
      );
    case 'SnapshotHeader':
      return snapshotHeaderRecord.encode(
        { version: 0, lastContainedLogTimestamp: record.lastContainedLogTimestamp },
        0,
      );
    case 'SnapshotFooter':
      return snapshotFooterRecord.encode({ version: 0 }, 0);
    case 'KraftVersion':
      return kraftVersionRecord.encode({ version: 0, kRaftVersion: record.kraftVersion }, 0);
    default:
      return votersRecord.encode({ version: 0, voters: record.voters }, 0);
  }
}

export function decodeControlRecord(type: number, value: Uint8Array): QuorumControlRecord {
  // Every message begins with its version.
  const version = new ByteReader(value).int16();
  switch (type) {
    case controlTypes.LeaderChange: {
      const message = leaderChangeMessage.decode(value, version);
      return {
        type: 'LeaderChange',
        leaderId: message.leaderId,
        voters: message.voters.map(({ voterId }) => voterId),
        grantingVoters: message.grantingVoters.map(({ voterId }) => voterId),
      };
    }
    case controlTypes.SnapshotHeader: {
      const { lastContainedLogTimestamp } = snapshotHeaderRecord.decode(value, version);
      return { type: 'SnapshotHeader', lastContainedLogTimestamp };
    }
    case controlTypes.SnapshotFooter:
      return { type: 'SnapshotFooter' };
    case controlTypes.KraftVersion:
      return { type: 'KraftVersion', kraftVersion: kraftVersionRecord.decode(value, version).kRaftVersion };
    case controlTypes.KraftVoters:
      return { type: 'KraftVoters', voters: votersRecord.decode(value, version).voters };
    default:
      throw new MetadataError('UNKNOWN_RECORD', `the metadata log contains an unknown control record of type ${type}`);
  }
}
