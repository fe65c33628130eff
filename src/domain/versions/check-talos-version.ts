/** Checks whether a cluster may use a Talos version. Each error suggests an alternative. */
import { findRelease } from './release';
import { endOfSupportReason, findTalosFault, supportOver } from './find-talos-fault';
import { offerSoundTalos, offerSupportedTalos, offerTalos, type RefusedTalos } from './offer-talos';
import { TALOS_PATH, type VersionContext, type VersionFindings } from './version-verdict';

/** Returns true if the version is allowed, so that further checks can use it. */
export function checkTalosVersion(
  target: RefusedTalos,
  context: VersionContext,
  findings: VersionFindings,
): boolean {
  const fault = findTalosFault(target, context);
  if (fault !== undefined) {
    findings.refuse(TALOS_PATH, fault.code, fault.reason, remedyFor(fault.code, target, context));
    return false;
  }
  warnOfCondition(target, context, findings);
  return true;
}

function remedyFor(code: string, target: RefusedTalos, context: VersionContext): string {
  if (code === 'TALOS_END_OF_SUPPORT') {
    return offerSupportedTalos(target, context);
  }
  const use =
    code === 'TALOS_WITHDRAWN' ? findRelease(context.catalogue, target.version)?.withdrawn?.use : undefined;
  return use !== undefined && findTalosFault({ ...target, version: use }, context) === undefined
    ? `Use v${use}.`
    : offerTalos(target, context);
}

function warnOfCondition(target: RefusedTalos, context: VersionContext, findings: VersionFindings): void {
  const release = findRelease(context.catalogue, target.version);
  if (release?.caution !== undefined) {
    const reason = `Talos ${release.version} has a known issue: ${release.caution}.`;
    findings.warn(TALOS_PATH, 'TALOS_CAUTION', reason, offerSoundTalos(target, context));
  }
  const endedOn = supportOver(target.version, context);
  if (endedOn !== undefined) {
    const reason = endOfSupportReason(target.version, endedOn);
    findings.warn(TALOS_PATH, 'TALOS_END_OF_SUPPORT', reason, offerSupportedTalos(target, context));
  }
}
