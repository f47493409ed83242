import { Global, Module } from '@nestjs/common';
import { SecretWatch } from '@seatlog/booking-database/nest';
import { PositionModule } from '@seatlog/recovery/nest';
import { RecoveryService } from './recovery.service.ts';

@Global()
@Module({ imports: [PositionModule], providers: [RecoveryService, SecretWatch], exports: [RecoveryService] })
export class RecoveryModule {}
