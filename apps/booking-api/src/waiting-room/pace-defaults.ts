import type { PaceDefaults } from '@seatlog/waiting-room';
import type { Configuration } from '../configuration.ts';

export type PaceConfiguration = Pick<
  Configuration,
  'WAITING_ROOM_SHOP_PACE' | 'WAITING_ROOM_PACE' | 'WAITING_ROOM_MAX_PACE'
>;

/** In the configuration, 0 means that a value is not set. */
export function paceDefaults(configuration: PaceConfiguration): PaceDefaults {
  return {
    shopPace: configuration.WAITING_ROOM_SHOP_PACE || null,
    pace: configuration.WAITING_ROOM_PACE || null,
    maxPace: configuration.WAITING_ROOM_MAX_PACE || null,
  };
}
