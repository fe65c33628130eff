/**
 * Slips that earlier releases accepted are errors, unless the cluster already runs with their result. The parser
 * reports them as warnings, because it does not know the stored cluster.
 */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { isIanaName } from '../clusters/time-zone-names';
import type { Violation, CheckVerdict } from '../shared/errors';
import { listPatches } from './spec-patches';
import { UNTRANSLATABLE } from './translate-patches';

/** `before` is undefined for a new cluster. */
export function refuseSlips(
  warnings: readonly Violation[],
  after: ClusterSpec,
  before: ClusterSpec | undefined,
): CheckVerdict {
  const [was, zone = 'UTC'] = [before, after].map((spec) => spec?.maintenanceWindow?.timeZone);
  const translated = listPatches(after).filter(({ patch }) => patch.written !== undefined);
  const isRefused = ({ code, path }: Violation): boolean => {
    switch (code) {
      case 'NETWORK_COUNT':
        return before === undefined || before.features.authorizedNetworks !== undefined;
      case 'TIME_ZONE_AMBIGUOUS':
        return !isIanaName(zone) && zone.toUpperCase() !== was?.toUpperCase();
      case UNTRANSLATABLE:
        return translated.some((one) => path.startsWith(`${one.path}: `));
      default:
        return false;
    }
  };
  return { violations: warnings.filter(isRefused), warnings: warnings.filter((one) => !isRefused(one)) };
}
