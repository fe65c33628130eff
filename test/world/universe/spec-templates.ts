/**
 * A run's templates are specs in JSON. A sync passes the real rules on versions and on changes of a stored cluster, and
 * skips those on a template's text and on the installation's capacity.
 */
import type { ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import { QuotaRepository } from '../../../src/modules/quota/quota.repository';
import { SizeAdmission } from '../../../src/modules/quota/size-admission';
import { AddressAdmission } from '../../../src/modules/service-addresses/address-admission';
import { ChangeFacts } from '../../../src/modules/templates/change-facts';
import { ClassAdmission } from '../../../src/modules/templates/class-admission';
import { DomainTemplateCompiler } from '../../../src/modules/templates/domain-template-compiler';
import { GatewayPortCheck } from '../../../src/modules/templates/gateway-port-check';
import { HaltCheck } from '../../../src/modules/templates/halt-check';
import { InstallationChecks } from '../../../src/modules/templates/installation-checks';
import type {
  CompiledTemplate,
  TemplateReview,
  TemplateSource,
} from '../../../src/modules/templates/ports/template-compiler';
import { SubnetCheck } from '../../../src/modules/templates/subnet-check';

const versionsOf = ({ talosVersion, kubernetesVersion }: ClusterSpec): CompiledTemplate['written'] => ({
  talosVersion,
  kubernetesVersion,
});

export const templateOf = (spec: ClusterSpec): TemplateSource => ({
  template: JSON.stringify(spec),
  fileName: `${spec.name}.json`,
  files: {},
  versions: versionsOf(spec),
});

export class SpecCompiler extends DomainTemplateCompiler {
  override async draft(_tenantId: string, source: TemplateSource): Promise<CompiledTemplate> {
    const spec = JSON.parse(source.template) as ClusterSpec;
    const written = versionsOf(spec);
    return { source, spec, written, digest: '', errors: [], warnings: [], locate: () => undefined };
  }

  override async review(): Promise<TemplateReview> {
    const findings = { contents: [], images: [], configs: [], warnings: [], objects: [], possibleOwners: [] };
    return { ...findings, networks: [], volumes: [], groups: [], keepsSubnets: true, isFormatOnly: false };
  }
}

const answering =
  <T>(answer: T) =>
  (): Promise<T> =>
    Promise.resolve(answer);

const NO_FINDINGS = { violations: [], warnings: [] };
const passes = answering(undefined);

/** What stands for the checks that a run skips. The tenant accepts every effect, and reads no warning. */
export const TEMPLATE_ADMISSIONS: readonly (readonly [unknown, object])[] = [
  [InstallationChecks, { check: answering(NO_FINDINGS) }],
  [
    ClassAdmission,
    { check: answering({ ...NO_FINDINGS, limits: new Map(), shapes: new Map(), admit: passes }) },
  ],
  [SubnetCheck, { check: answering(NO_FINDINGS) }],
  [AddressAdmission, { check: answering(NO_FINDINGS), admit: passes }],
  [SizeAdmission, { check: passes, admit: passes }],
  [QuotaRepository, { check: passes, admit: passes, limits: answering({ machines: 1_000 }) }],
  [GatewayPortCheck, { admit: passes }],
  [ChangeFacts, { storageBeforeSync: passes, effectsOfSync: answering([]) }],
  [HaltCheck, { list: answering([]) }],
];
