import { VersionRules } from '../../src/modules/releases/version-rules';
import type { TestApi } from './api';

/** On this day, Talos 1.13 and Kubernetes 1.35 are the oldest versions with support. */
const DAY = new Date('2026-11-01');

/** Makes an API judge the end of support on a fixed day. It then also shows maintenance windows as of that day. */
export function fixSupportDate({ app }: TestApi): void {
  const rules = app.get(VersionRules);
  const contextFor = rules.contextFor.bind(rules);
  rules.contextFor = async (subject) => ({ ...(await contextFor(subject)), now: DAY });
}
