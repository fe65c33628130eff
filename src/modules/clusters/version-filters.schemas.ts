import { z } from 'zod';
import { UNKNOWN_VERSION } from '../../domain/versions/running-versions';
import { parseVersionFilter, type VersionFilter } from '../../domain/versions/version-filter';
import { withTarget, type FilterTarget } from '../../platform/http/filters';

type Schema = z.ZodOptional<z.ZodType<VersionFilter, string>>;

function versionFilter(target: FilterTarget, example: string, isOfMachines: boolean): Schema {
  const forms = `a release, a minor version, or either after < for older ones, such as ${example}. Separate several by commas`;
  const filter = z
    .string()
    .max(200)
    .transform((text, context) => {
      const terms = parseVersionFilter(text);
      if (terms === undefined || (!isOfMachines && terms.some(({ kind }) => kind === 'unknown'))) {
        context.addIssue({ code: 'custom', message: `must be ${forms}` });
        return z.NEVER;
      }
      return terms;
    });
  const description = isOfMachines
    ? `What any machine of the cluster runs: ${forms}. \`${UNKNOWN_VERSION}\` matches if none has reported a version.`
    : `The template's version, which the machines may not run yet: ${forms}.`;
  return withTarget(target, filter.optional().describe(description));
}

export const VersionFilters = {
  talosVersion: versionFilter('talos-version', '<1.14.7', false),
  kubernetesVersion: versionFilter('kubernetes-version', '<1.34.3', false),
  runningTalosVersion: versionFilter('talos-version', '<1.14.7', true),
  runningKubernetesVersion: versionFilter('kubernetes-version', '<1.34.3', true),
};
