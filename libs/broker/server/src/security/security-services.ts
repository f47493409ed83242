import type { MetadataService } from '../metadata/metadata-service.ts';
import type { BrokerServices } from '../requests/services.ts';

/** Dependencies of authentication and authorization. Brokers and controllers both have them. */
export interface SecurityServices extends Pick<BrokerServices, 'config' | 'clock' | 'timers' | 'log' | 'metrics'> {
  readonly metadata: Pick<MetadataService, 'image'>;
}
