export { PositionModule } from './positions/position.module.ts';
export { RestoreWatchModule } from './positions/restore-watch.module.ts';
