import { describe, expect, it } from 'vitest';
import { type ReplicaStatus, AssignmentsManager } from './assignments-manager.ts';

const WELL = {
  topicId: 'topic',
  index: 0,
  isFailing: false,
  isFenced: false,
  isInSync: true,
  isOffline: false,
  isRepairable: false,
};

const replica = (given: Partial<ReplicaStatus> = {}): ReplicaStatus => ({ ...WELL, ...given });

describe('reports of a replica to the controller', () => {
  it('are not sent while the metadata matches the state of the log', () => {
    const reports = new AssignmentsManager(10);
    expect(reports.maybeReport(replica())).toBeNull();
    expect(reports.maybeReport(replica({ isFailing: true, isFenced: true, isInSync: false }))).toBeNull();
    const lost = replica({ isFailing: true, isFenced: true, isInSync: false, isOffline: true });
    expect(reports.maybeReport(lost)).toBeNull();
  });

  it('F8: repeat that the replica is offline until the metadata reflects it', () => {
    const reports = new AssignmentsManager(10);
    const failing = replica({ isFailing: true, isFenced: true });
    expect(reports.maybeReport(failing)).toMatchObject({ type: 'report', isOffline: true });
    expect(reports.maybeReport(failing)).toBeNull();
    expect(reports.onReported(failing)).toMatchObject({ type: 'arm-pause', delayMs: 10 });
    expect(reports.onPauseElapsed(failing)).toMatchObject({ type: 'report', isOffline: true });
    reports.onReported(failing);
    reports.maybeReport(replica({ isFailing: true, isFenced: true, isInSync: false, isOffline: true }));
    expect(reports.onPauseElapsed(failing)).toBeNull();
  });

  it('F3: say that a corrupt replica is offline, also if it has already left the ISR', () => {
    const corrupt = replica({ isFailing: true, isFenced: true, isInSync: false, isRepairable: true });
    expect(new AssignmentsManager(10).maybeReport(corrupt)).toMatchObject({ type: 'report', isOffline: true });
    expect(new AssignmentsManager(10).maybeReport({ ...corrupt, isOffline: true })).toBeNull();
  });

  it('F7: probe a full disk regularly, and report the replica as online when there is space', () => {
    const reports = new AssignmentsManager(10);
    const full = replica({ isFailing: true, isInSync: false, isOffline: true });
    expect(reports.maybeReport(full)).toMatchObject({ type: 'arm-pause', delayMs: 10 });
    expect(reports.onPauseElapsed(full)).toMatchObject({ type: 'probe' });
    expect(reports.onProbed(full)).toMatchObject({ type: 'arm-pause' });
    expect(reports.onPauseElapsed(full)).toMatchObject({ type: 'probe' });
    const roomy = replica({ isInSync: false, isOffline: true });
    expect(reports.maybeReport(roomy)).toBeNull();
    expect(reports.onProbed(roomy)).toMatchObject({ type: 'report', isOffline: false });
  });

  it('F7: do not probe a log that has failed permanently in the meantime', () => {
    const reports = new AssignmentsManager(10);
    const full = replica({ isFailing: true, isInSync: false });
    reports.maybeReport(full);
    reports.maybeReport({ ...full, isFenced: true });
    expect(reports.onPauseElapsed(full)).toBeNull();
    expect(reports.maybeReport({ ...full, isFenced: true })).toBeNull();
  });
});
