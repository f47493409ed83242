import { Global, Module } from '@nestjs/common';
import { AdmissionService } from './admission.service.ts';
import { BacklogService } from './backlog.service.ts';
import { ProviderAdmission } from './provider-admission.ts';

/** Separate from `AdmissionModule`, which depends on the checkout. */
@Global()
@Module({
  providers: [AdmissionService, BacklogService, ProviderAdmission],
  exports: [AdmissionService, BacklogService, ProviderAdmission],
})
export class GatesModule {}
