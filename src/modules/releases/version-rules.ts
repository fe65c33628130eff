import { Injectable } from '@nestjs/common';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { extendCatalogue } from '../../domain/versions/extend-catalogue';
import { withoutFreshReleases } from '../../domain/versions/kubernetes-releases';
import type { ReleaseCatalogue } from '../../domain/versions/release';
import { SHIPPED_RELEASES } from '../../domain/versions/shipped-releases';
import {
  DEFAULT_VERSION_POLICY,
  effectivePolicy,
  type VersionPolicy,
  type WrittenPolicies,
} from '../../domain/versions/version-policy';
import type { VersionContext } from '../../domain/versions/version-verdict';
import { Config } from '../../platform/config/config';
import { ReleaseCatalogRepository, type PolicySubject } from './release-catalog.repository';
import { listExtensions } from '../../domain/schematic/schematic';

export interface RulesFor extends PolicySubject {
  readonly managed: boolean;
}

/** Reads the release catalog and policy for each check, so that a withdrawal applies at once. */
@Injectable()
export class VersionRules {
  constructor(
    private readonly config: Config,
    private readonly repository: ReleaseCatalogRepository,
  ) {}

  async contextFor({ managed, ...subject }: RulesFor): Promise<VersionContext> {
    const [catalogue, policy] = await Promise.all([this.catalogue(), this.policyFor(subject)]);
    return this.contextOf(catalogue, policy, managed);
  }

  async contextForSpec(tenantId: string, spec: ClusterSpec): Promise<VersionContext> {
    return { ...(await this.contextFor(subjectOf(tenantId, spec))), extensions: listExtensions(spec) };
  }

  /** Like `contextForSpec`, for many clusters: it reads the catalog and the policies once. */
  async readAllContexts(): Promise<(tenantId: string, spec: ClusterSpec) => VersionContext> {
    const [catalogue, policiesOf] = await Promise.all([this.catalogue(), this.repository.allPolicies()]);
    return (tenantId, spec) => {
      const subject = subjectOf(tenantId, spec);
      const context = this.contextOf(catalogue, this.policyOf(policiesOf(subject)), subject.managed);
      return { ...context, extensions: listExtensions(spec) };
    };
  }

  async catalogue(): Promise<ReleaseCatalogue> {
    const [news, stored] = await Promise.all([this.repository.news(), this.repository.kubernetesReleases()]);
    const releases = withoutFreshReleases(stored, new Date());
    const preferred = this.config.values.PREFERRED_KUBERNETES_RELEASES;
    return extendCatalogue(SHIPPED_RELEASES, { ...news, kubernetes: { releases, preferred } });
  }

  async policyFor(subject: PolicySubject): Promise<VersionPolicy> {
    return this.policyOf(await this.repository.policies(subject));
  }

  private policyOf(written: WrittenPolicies): VersionPolicy {
    const base = { ...DEFAULT_VERSION_POLICY, allowPrereleases: this.config.values.ALLOW_PRERELEASES };
    return effectivePolicy(base, written);
  }

  private contextOf(catalogue: ReleaseCatalogue, policy: VersionPolicy, managed: boolean): VersionContext {
    const warnsOfDefaultKubernetes = this.config.values.DEFAULT_KUBERNETES_WARNING;
    return { catalogue, policy, managed, now: new Date(), warnsOfDefaultKubernetes };
  }
}

const subjectOf = (tenantId: string, { controlPlane: { source } }: ClusterSpec): RulesFor =>
  source.kind === 'managed' ? { tenantId, managed: true, tier: source.size } : { tenantId, managed: false };
