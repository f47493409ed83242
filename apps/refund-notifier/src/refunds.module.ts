import { Module } from '@nestjs/common';
import { RefundMetrics } from './refund-metrics.ts';
import { RefundRecoveryService } from './refund-recovery.service.ts';
import { RefundService } from './refund.service.ts';

@Module({ providers: [RefundService, RefundRecoveryService, RefundMetrics] })
export class RefundsModule {}
