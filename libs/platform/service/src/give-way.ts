export { readCoreShare } from './give-way/cpu-meter.ts';
export { GiveWayPolicy, MAX_GIVE_WAY_MS } from './give-way/give-way-policy.ts';
export { giveWayBeforePoll, GiveWayModule } from './give-way/give-way.module.ts';
