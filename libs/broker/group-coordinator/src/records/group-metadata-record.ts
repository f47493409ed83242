/**
 * Record of a group in Kafka's format, with its generation, protocol, members and assignments. The key has type 2.
 * Values are written in version 3, like Kafka 4.3 does for classic groups, and read in versions 0 to 4. A group with a
 * watched member needs version 4, because only that has tagged fields. Kafka skips the tags that it does not know.
 */
import { defineRecord, field, keyWithType, type CoordinatorRecord, valueWithVersion } from '@seatlog/kafka-protocol';
import { copyBytes } from '../byte-copy.ts';
import type { GroupSnapshot } from '../loading/group-snapshot.ts';

export const GROUP_METADATA_KEY_TYPE = 2;

const VALUE_VERSION = 3;
const TAGGED_VALUE_VERSION = 4;

export const groupMetadataKey = defineRecord({
  name: 'GroupMetadataKey',
  apiKey: GROUP_METADATA_KEY_TYPE,
  validVersions: '0',
  fields: { group: field.string('0+') },
});

const groupMetadataValue = defineRecord({
  name: 'GroupMetadataValue',
  apiKey: GROUP_METADATA_KEY_TYPE,
  validVersions: '0-4',
  flexibleVersions: '4+',
  fields: {
    protocolType: field.string('0+'),
    generation: field.int32('0+'),
    protocol: field.string('0+', { nullable: '0+' }),
    leader: field.string('0+', { nullable: '0+' }),
    currentStateTimestamp: field.int64('2+', { default: -1, ignorable: true }),
    members: field.array('0+', {
      memberId: field.string('0+'),
      groupInstanceId: field.string('3+', { nullable: '3+', default: null, ignorable: true }),
      clientId: field.string('0+'),
      clientHost: field.string('0+'),
      rebalanceTimeout: field.int32('1+', { default: -1, ignorable: true }),
      sessionTimeout: field.int32('0+'),
      subscription: field.bytes('0+'),
      assignment: field.bytes('0+'),
      livenessPort: field.uint16('4+', { tag: 10_000, ignorable: true }),
      heartbeatIntervalMs: field.int32('4+', { tag: 10_001, ignorable: true }),
    }),
  },
});

export function groupMetadataRecord(groupId: string, snapshot: GroupSnapshot): CoordinatorRecord {
  const isWatched = snapshot.members.some(({ liveness }) => liveness !== undefined);
  return {
    key: keyWithType(GROUP_METADATA_KEY_TYPE, groupMetadataKey, { group: groupId }),
    value: valueWithVersion(isWatched ? TAGGED_VALUE_VERSION : VALUE_VERSION, groupMetadataValue, {
      protocolType: snapshot.protocolType ?? '',
      generation: snapshot.generationId,
      protocol: snapshot.protocolName,
      leader: snapshot.leaderId,
      currentStateTimestamp: snapshot.stateTimestamp ?? -1,
      members: snapshot.members.map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeout: member.rebalanceTimeoutMs,
        sessionTimeout: member.sessionTimeoutMs,
        subscription: member.subscription,
        assignment: member.assignment,
        livenessPort: member.liveness?.port ?? 0,
        heartbeatIntervalMs: member.liveness?.heartbeatIntervalMs ?? 0,
      })),
    }),
  };
}

export function groupTombstone(groupId: string): CoordinatorRecord {
  return { key: keyWithType(GROUP_METADATA_KEY_TYPE, groupMetadataKey, { group: groupId }), value: null };
}

export function decodeGroupSnapshot(body: Uint8Array, version: number): GroupSnapshot {
  const value = groupMetadataValue.decode(body, version);
  return {
    protocolType: value.protocolType === '' ? null : value.protocolType,
    generationId: value.generation,
    protocolName: value.protocol,
    leaderId: value.leader,
    stateTimestamp: value.currentStateTimestamp === -1 ? null : value.currentStateTimestamp,
    members: value.members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      // Version 0 has no rebalance timeout. Use the session timeout, as for JoinGroup 0.
      rebalanceTimeoutMs: member.rebalanceTimeout === -1 ? member.sessionTimeout : member.rebalanceTimeout,
      sessionTimeoutMs: member.sessionTimeout,
      subscription: copyBytes(member.subscription),
      assignment: copyBytes(member.assignment),
      ...(member.livenessPort !== 0 && {
        liveness: { port: member.livenessPort, heartbeatIntervalMs: member.heartbeatIntervalMs },
      }),
    })),
  };
}
