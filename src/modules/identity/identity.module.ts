import { Module } from '@nestjs/common';
import { Config } from '../../platform/config/config';
import { provide } from '../../platform/provide';
import { ClustersModule } from '../clusters/clusters.module';
import { TenancyModule } from '../tenancy/tenancy.module';
import { PublicUrl } from './admit-redirect';
import { CreateLoginHandler } from './create-login.command';
import { EndLoginHandler } from './end-login.command';
import { IdentityController } from './identity.controller';
import { LoginRoles } from './login-roles';
import { LoginRepository } from './login.repository';
import { MemberIssuers } from './member-issuers';
import { People } from './people';
import { RoleBindingRepository } from './role-binding.repository';
import {
  CreateRoleBindingHandler,
  DeleteRoleBindingHandler,
  UpdateRoleBindingHandler,
} from './role-bindings.command';
import { GetRoleBindingHandler, ListRoleBindingsHandler } from './role-bindings.query';
import { SignIn } from './sign-in';
import { SignInRepository } from './sign-in.repository';
import { SpentJobTokenRepository } from './spent-job-token.repository';
import { WorkloadSignIn } from './workload-sign-in';

@Module({
  imports: [ClustersModule, TenancyModule],
  controllers: [IdentityController],
  providers: [
    RoleBindingRepository,
    LoginRepository,
    LoginRoles,
    SignInRepository,
    provide(PublicUrl, [Config], ({ values }) => new PublicUrl(values.PUBLIC_URL)),
    People,
    SignIn,
    SpentJobTokenRepository,
    WorkloadSignIn,
    MemberIssuers,
    CreateLoginHandler,
    EndLoginHandler,
    ListRoleBindingsHandler,
    GetRoleBindingHandler,
    CreateRoleBindingHandler,
    UpdateRoleBindingHandler,
    DeleteRoleBindingHandler,
  ],
  exports: [MemberIssuers, PublicUrl, RoleBindingRepository, SignIn],
})
export class IdentityModule {}
