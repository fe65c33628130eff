import { Injectable } from '@nestjs/common';
import { refuseEtcdDowngrade } from '../../domain/cluster/refuse-etcd-downgrade';
import { checkKernelArgs } from '../../domain/schematic/check-kernel-args';
import { DomainError, type Violation } from '../../domain/shared/errors';
import { judgeResults } from '../../domain/template/judge-results';
import { parseTemplate } from '../../domain/template/parse-template';
import { checkLivingChange } from '../../domain/version/check-living-change';
import { checkCreate } from '../../domain/version/check-versions';
import { VersionRules } from '../releases/version-rules';
import {
  TemplateCompiler,
  type CompiledTemplate,
  type Place,
  type SpecChangeRequest,
  type TemplateSource,
  type TemplateVerdict,
} from './ports/template-compiler';

/** Applies the template and version rules with this installation's release catalog and policies. */
@Injectable()
export class DomainTemplateCompiler extends TemplateCompiler {
  constructor(private readonly rules: VersionRules) {
    super();
  }

  compile({ template, fileName, files }: TemplateSource): CompiledTemplate {
    const parsed = parseTemplate({ text: template, fileName, files, mayExist: true });
    if (parsed.spec === undefined) {
      throw new DomainError('invalid', 'TEMPLATE_INVALID', 'the template was refused; nothing was changed', {
        violations: parsed.violations,
      });
    }
    return {
      spec: parsed.spec,
      warnings: parsed.warnings,
      locate: (path) => nearest((at) => parsed.locate(at), path),
    };
  }

  async checkCreate(tenantId: string, { spec, locate }: CompiledTemplate): Promise<TemplateVerdict> {
    const verdict = checkCreate(spec, { ...(await this.rules.contextForSpec(tenantId, spec)), locate });
    return withFindings(verdict, checkKernelArgs(spec, spec.talosVersion), locate);
  }

  async checkChange(tenantId: string, change: SpecChangeRequest): Promise<TemplateVerdict> {
    const { before, after, ...terms } = change;
    const context = { ...(await this.rules.contextForSpec(tenantId, after.spec)), locate: after.locate };
    const verdict = checkLivingChange({ from: before, to: after.spec, ...terms }, context);
    if (verdict.violations.length > 0) {
      return verdict;
    }
    const { catalogue } = context;
    const { createdWithTalos } = change;
    const ofEtcd = refuseEtcdDowngrade(before, after.spec, { catalogue, createdWithTalos });
    const { violations, warnings } = checkKernelArgs(after.spec, createdWithTalos, before);
    return withFindings(verdict, { violations: [...ofEtcd, ...violations], warnings }, after.locate);
  }

  judgeResults(
    { spec, locate }: CompiledTemplate,
    contractVersion: string | undefined,
  ): readonly Violation[] {
    return judgeResults(spec, { locate, ...(contractVersion !== undefined && { contractVersion }) });
  }
}

function withFindings(
  verdict: TemplateVerdict,
  findings: TemplateVerdict,
  locate: CompiledTemplate['locate'],
): TemplateVerdict {
  const place = (finding: Violation): Violation => ({ ...locate(finding.path), ...finding });
  return {
    violations: [...verdict.violations, ...findings.violations.map(place)],
    warnings: [...verdict.warnings, ...findings.warnings.map(place)],
  };
}

/** Locates a path, or its closest parent in the text. A managed control plane may be declared in the Cluster document. */
function nearest(locate: (path: string) => Place | undefined, path: string): Place | undefined {
  const steps = path.split('.');
  const parents = steps.map((_, index) => steps.slice(0, steps.length - index).join('.'));
  return [...parents, 'Cluster.features.managedControlPlanes', 'Cluster']
    .map(locate)
    .find((place) => place !== undefined);
}
