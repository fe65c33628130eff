import { Injectable } from '@nestjs/common';
import { LRUCache } from 'lru-cache';
import { scopeOf } from '../../domain/access/cluster-scope';
import type { Principal } from '../../domain/access/principal';
import { talosHas } from '../../domain/versions/talos-capabilities';
import { clusterNotFound } from '../../domain/access/cluster-not-found';
import type { ClusterRef, SupportGrant } from '../../domain/access/support-grant';
import type { Origin } from '../../domain/access/token-secrets';
import { Authenticator } from '../access/authenticator';
import { existing } from '../clusters/existing-cluster';
import { ControlPlaneRepository } from '../monitoring/control-plane.repository';
import type { ControlPlane } from '../monitoring/control-planes';
import { withinReach } from '../../database/cluster-reach';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import {
  ManagedMachineNames,
  TalosClusterRepository,
  type TalosCluster,
  type TalosMachine,
} from './talos-cluster.repository';
import type { TalosCallerId } from './talos-proxy-ca';

export type TalosCredential =
  | { readonly kind: 'certificate'; readonly id: TalosCallerId; readonly origin: Origin }
  | { readonly kind: 'token'; readonly token: string; readonly cluster: string | undefined };

export interface TalosCaller {
  readonly principal: Principal;
  readonly cluster: TalosCluster;
  /** The control plane, for support sessions only. */
  readonly plane?: ControlPlane;
}

/** The cache lifetime. Revocations and new machines take effect after at most this long. */
const REMEMBERED_MS = 2_000;
const REMEMBERED = 2_000;

@Injectable()
export class TalosCallers {
  private readonly known = new LRUCache<string, Promise<TalosCaller>>({
    max: REMEMBERED,
    ttl: REMEMBERED_MS,
  });

  constructor(
    private readonly authenticator: Authenticator,
    private readonly work: TenantUnitOfWork,
    private readonly clusters: TalosClusterRepository,
    private readonly managed: ManagedMachineNames,
    private readonly planes: ControlPlaneRepository,
  ) {}

  /** Authenticates a Talos API caller. Throws TOKEN_INVALID or CLUSTER_NOT_FOUND. */
  find(credential: TalosCredential): Promise<TalosCaller> {
    const key = JSON.stringify(credential);
    const known = this.known.get(key);
    if (known !== undefined) {
      return known;
    }
    const found = this.lookUp(credential);
    this.known.set(key, found);
    found.catch(() => this.known.delete(key));
    return found;
  }

  private async lookUp(credential: TalosCredential): Promise<TalosCaller> {
    if (credential.kind === 'certificate') {
      const { tokenId, tenantId, clusterId } = credential.id;
      const principal = await this.authenticator.confirm(tokenId, credential.origin);
      // Reject a certificate whose tenant differs from its token's.
      return this.enter(principal, principal.tenantId === tenantId ? { id: clusterId } : { id: '' });
    }
    const principal = await this.authenticator.authenticate(credential.token);
    return this.enter(principal, { name: credential.cluster ?? '' });
  }

  private async enter(
    principal: Principal,
    wanted: { readonly id: string } | { readonly name: string },
  ): Promise<TalosCaller> {
    if (principal.support !== undefined) {
      return { principal, ...(await this.enterAsSupport(principal.support, wanted)) };
    }
    const isNamed = Object.values(wanted)[0] !== '';
    const cluster = isNamed ? await this.clusterOf(principal, wanted) : undefined;
    if (cluster === undefined) {
      const name = 'name' in wanted ? wanted.name : '';
      throw clusterNotFound(name, principal.clusters);
    }
    const managed = await this.managed.of(cluster.id, principal.tenantId);
    return { principal, cluster: { ...cluster, nodes: [...managed, ...cluster.nodes] } };
  }

  /** A support session reaches the managed machines of its clusters, and none of the tenant's own. */
  private async enterAsSupport(
    { clusters }: SupportGrant,
    wanted: ClusterRef,
  ): Promise<Omit<TalosCaller, 'principal'>> {
    const { id, name } = existing(
      clusters.find((one) => one.id === wanted.id || one.name === wanted.name),
      wanted.name ?? '',
    );
    const plane = existing((await this.planes.find([id]))[0], name);
    const nodes = (plane.managed ? plane.machines : []).map(
      ({ hostname, talosEndpoint, talosVersion = '' }): TalosMachine => ({
        clusterId: id,
        names: [hostname],
        hostname,
        role: 'control-plane',
        managed: false,
        configured: true,
        endpoint: talosEndpoint,
        exposesKeys:
          (plane.hasAutoscaler === true || plane.isRotating === true) &&
          !talosHas('hidesExtensionConfigs', talosVersion),
        mayBeLinked: true,
      }),
    );
    return { cluster: { id, name, nodes }, plane };
  }

  private clusterOf(
    principal: Principal,
    wanted: { readonly id: string } | { readonly name: string },
  ): Promise<TalosCluster | undefined> {
    const { tenantId } = principal;
    const lookUp = (): Promise<TalosCluster | undefined> =>
      this.work.run(tenantId, (tx) => this.clusters.find(tx, wanted));
    const scope = scopeOf(principal, { reading: true });
    return scope === undefined ? lookUp() : withinReach({ tenantId, ...scope }, lookUp);
  }
}
