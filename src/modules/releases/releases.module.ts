import { Module } from '@nestjs/common';
import { PutKubernetesReleaseHandler } from './commands/put-kubernetes-release.handler';
import { RestoreReleaseHandler, WithdrawReleaseHandler } from './commands/withdraw-release.handler';
import { WriteVersionPolicyHandler } from './commands/write-version-policy.handler';
import { ListUpgradesHandler } from './queries/list-upgrades.handler';
import { ListKubernetesReleasesHandler, ListReleasesHandler } from './queries/releases.handler';
import { GetVersionPolicyHandler } from './queries/version-policy.handler';
import { ReleasesController } from './releases.controller';
import { VersionPoliciesController } from './version-policies.controller';

@Module({
  controllers: [ReleasesController, VersionPoliciesController],
  providers: [
    ListReleasesHandler,
    ListKubernetesReleasesHandler,
    PutKubernetesReleaseHandler,
    ListUpgradesHandler,
    GetVersionPolicyHandler,
    WithdrawReleaseHandler,
    RestoreReleaseHandler,
    WriteVersionPolicyHandler,
  ],
})
export class ReleasesModule {}
