import { Query } from '@nestjs/cqrs';
import type { Upgrades } from '../../../domain/version/list-upgrades';
import type { ResponseOf } from '../../../platform/http/route';
import type { listReleases } from '../releases.schemas';
import type { KubernetesMinorView } from '../kubernetes-releases.schemas';

export class ListReleases extends Query<ResponseOf<typeof listReleases>> {}

export interface ClusterUpgrades extends Upgrades {
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
}

export class ListUpgrades extends Query<ClusterUpgrades> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
  ) {
    super();
  }
}

export class ListKubernetesReleases extends Query<KubernetesMinorView[]> {}
