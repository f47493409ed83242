import { benchLevel } from './bench/bench-level.ts';
import { brokerLevel } from './broker/broker-level.ts';
import { derivedLevel } from './derived/derived-level.ts';
import { drillLevel } from './drill/drill-level.ts';
import type { LevelName } from '../engine/plan/settings.ts';
import { replayLevel } from './replay/replay-level.ts';
import { storageLevel } from './storage/storage-level.ts';
import { ticketingLevel } from './sale/ticketing-level.ts';
import type { Level } from '../engine/runner/subject.ts';

const levels: Readonly<Record<LevelName, Level>> = {
  broker: brokerLevel,
  ticketing: ticketingLevel(),
  drill: drillLevel,
  replay: replayLevel,
  storage: storageLevel,
  derived: derivedLevel,
  bench: benchLevel,
};

export function levelOf(name: LevelName): Level {
  return levels[name];
}
