import { Inject, Module, type OnModuleInit } from '@nestjs/common';
import { APP_GUARD, APP_INTERCEPTOR } from '@nestjs/core';
import { Config } from '../../platform/config/config';
import { Lifecycle } from '../../platform/lifecycle/lifecycle';
import { provide } from '../../platform/provide';
import { FreezeGuard } from '../freeze/freeze.guard';
import { FreezeModule } from '../freeze/freeze.module';
import { AccessGuard } from './access.guard';
import { AnonymousRates } from './anonymous-rates';
import { Authenticator } from './authenticator';
import { CallerInterceptor } from './caller.interceptor';
import { ClusterReachInterceptor } from './cluster-reach.interceptor';
import { RequestCredentials } from './credential';
import { DenialLog } from './denial-log';
import { DenialInterceptor } from './denial.interceptor';
import { DrillGuard } from './drill.guard';
import { LargeUploads } from './large-uploads';
import { OpenResponses } from './open-responses';
import { RequestRates } from './request-rates';
import { SessionCookie } from './session-cookie';
import { SupportTrail } from './support-trail';
import { TenantStateGuard } from './tenant-state.guard';
import { TenantRepository } from './tenant.repository';
import { TokenLookupRepository } from './token-lookup.repository';

@Module({
  imports: [FreezeModule],
  providers: [
    TenantRepository,
    TokenLookupRepository,
    provide(SessionCookie, [Config], ({ values }) => new SessionCookie(values.PUBLIC_URL)),
    Authenticator,
    RequestCredentials,
    DenialLog,
    SupportTrail,
    RequestRates,
    AnonymousRates,
    LargeUploads,
    OpenResponses,
    { provide: APP_GUARD, useClass: AccessGuard },
    { provide: APP_GUARD, useClass: TenantStateGuard },
    { provide: APP_GUARD, useClass: DrillGuard },
    { provide: APP_GUARD, useClass: FreezeGuard },
    { provide: APP_INTERCEPTOR, useClass: DenialInterceptor },
    { provide: APP_INTERCEPTOR, useClass: CallerInterceptor },
    { provide: APP_INTERCEPTOR, useClass: ClusterReachInterceptor },
  ],
  exports: [AnonymousRates, Authenticator, OpenResponses, RequestCredentials, SessionCookie],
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
