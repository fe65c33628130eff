import { Inject, Module, type OnModuleInit } from '@nestjs/common';
import { APP_GUARD, APP_INTERCEPTOR } from '@nestjs/core';
import { Lifecycle } from '../../platform/lifecycle/lifecycle';
import { FreezeGuard } from '../freeze/freeze.guard';
import { AccessGuard } from './access.guard';
import { Authenticator } from './authenticator';
import { RequestCredentials } from './credential';
import { DenialLog } from './denial-log';
import { DenialInterceptor } from './denial.interceptor';
import { RequestRates } from './request-rates';
import { ClusterReachInterceptor } from './cluster-reach.interceptor';
import { AnonymousRates } from './anonymous-rates';
import { SupportTrail } from './support-trail';
import { LargeUploads } from './large-uploads';
import { TenantStateGuard } from './tenant-state.guard';

@Module({
  providers: [
    Authenticator,
    RequestCredentials,
    DenialLog,
    SupportTrail,
    RequestRates,
    AnonymousRates,
    LargeUploads,
    { provide: APP_GUARD, useClass: AccessGuard },
    { provide: APP_GUARD, useClass: TenantStateGuard },
    { provide: APP_GUARD, useClass: FreezeGuard },
    { provide: APP_INTERCEPTOR, useClass: DenialInterceptor },
    { provide: APP_INTERCEPTOR, useClass: ClusterReachInterceptor },
  ],
  exports: [AnonymousRates, Authenticator, RequestCredentials],
})
export class AccessModule implements OnModuleInit {
  constructor(
    @Inject(Lifecycle) private readonly lifecycle: Lifecycle,
    @Inject(DenialLog) private readonly denials: DenialLog,
  ) {}

  onModuleInit(): void {
    const { denials } = this;
    this.lifecycle.register({
      name: 'refused attempts',
      stage: 'gateways',
      start: () => {
        denials.start();
        return Promise.resolve();
      },
      stop: () => denials.stop(),
    });
  }
}
