/** Talos releases and config patches that break a control-plane machine, whatever else happens. */
import type { PatchSpec } from '../../../src/domain/clusters/cluster-spec';

export const BREAKAGES = ['boot', 'apiServer', 'scheduler', 'controllerManager'] as const;
/** With `leader`, the controller manager is ready as a standby, and crashes once it leads. It has its own incidents. */
const ALL_BREAKAGES = [...BREAKAGES, 'leader'] as const;
export type Breakage = (typeof ALL_BREAKAGES)[number];

const FIRST_BAD_PATCH_NUMBER = 90;

const withPatchNumber = (version: string, number: number): string => version.replace(/\d+$/, String(number));

/** The bad release in the minor version of `version`. */
export const badRelease = (version: string, breakage: Breakage): string =>
  withPatchNumber(version, FIRST_BAD_PATCH_NUMBER + ALL_BREAKAGES.indexOf(breakage));

/** The release that follows the bad ones. */
export const fixedRelease = (version: string): string => withPatchNumber(version, 99);

export const breakageOfRelease = (version: string): Breakage | undefined =>
  ALL_BREAKAGES[Number(version.slice(version.lastIndexOf('.') + 1)) - FIRST_BAD_PATCH_NUMBER];

const MARKS: Readonly<Record<Breakage, string>> = {
  boot: 'reboot-mark-stall',
  apiServer: 'NoSuchGate',
  scheduler: 'NoSchedulerGate',
  controllerManager: 'NoControllerGate',
  leader: 'horizontal-pod-autoscaler-sync-period: 0s',
};

export function badPatch(breakage: Breakage): PatchSpec {
  if (breakage === 'leader') {
    return { name: 'bad', content: `cluster: {controllerManager: {extraArgs: {${MARKS.leader}}}}` };
  }
  const content =
    breakage === 'boot'
      ? `machine: {nodeAnnotations: {boot: ${MARKS.boot}}}`
      : `cluster: {${breakage}: {extraArgs: {feature-gates: ${MARKS[breakage]}=true}}}`;
  return { name: 'bad', content };
}

export const breakageOfConfig = (text: string): Breakage | undefined =>
  ALL_BREAKAGES.find((breakage) => text.includes(MARKS[breakage]));
