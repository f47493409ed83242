import { Controller, Get, Inject, Optional } from '@nestjs/common';
import { CatalogueRepository } from '@seatlog/booking-database';
import { errorMessage } from '@seatlog/runtime';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Capabilities } from '@seatlog/contracts';
import { ClusterService } from './cluster/cluster.service.ts';
import type { Configuration } from './configuration.ts';
import { ReplicasService } from './records/replicas.service.ts';
import { StageService } from './stage/stage.service.ts';

const PROTOCOL_ONLY =
  "This cluster is polled once a second through Kafka's protocol, so offsets are approximate. The active controller, " +
  'causes of ISR changes, truncations, indexes and the disks of followers are not available.';

@Controller('api/capabilities')
export class CapabilitiesController {
  constructor(
    @Optional() @Inject(CatalogueRepository) private readonly catalogue: CatalogueRepository | undefined,
    private readonly stage: StageService,
    private readonly cluster: ClusterService,
    private readonly replicas: ReplicasService,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'SEATLOG_LAB'>,
  ) {}

  @Get()
  async capabilities(): Promise<Capabilities> {
    const ping = this.catalogue?.ping().then(
      () => null,
      (error: unknown) => `The database is not available: ${errorMessage(error)}`,
    );
    const [sale, { reason: stage, isSuspended }] = await Promise.all([
      ping ?? 'This console shows only a cluster.',
      this.stage.availability(),
    ]);
    const brokerHttp = this.cluster.hasBrokerHttp ? null : PROTOCOL_ONLY;
    const records = this.replicas.unavailableReason();
    const reasons = Object.entries({ sale, stage, brokerHttp, records }).filter(([, reason]) => reason !== null);
    return {
      mode: this.configuration.SEATLOG_LAB ? 'lab' : 'watch',
      clusterOnly: this.catalogue === undefined,
      sale: sale === null,
      stage: stage === null,
      suspended: isSuspended,
      brokerHttp: brokerHttp === null,
      records: records === null,
      reasons: Object.fromEntries(reasons),
    };
  }
}
