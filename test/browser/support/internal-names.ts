/** Finds the API's own spellings in what a page says. */
import type { Locator } from 'playwright-core';

/** Code, logs and editors show text as it is, and the manual explains the API. */
const VERBATIM = 'code, pre, kbd, textarea, style, noscript, [role="log"], .cm-editor, .cm-mergeView';

const INTERNAL = [
  /\b[A-Za-z][a-z]+(?:[A-Z][a-z]+)+\b/g, // AwaitingConfig, soakSeconds
  /\b[A-Z]+(?:_[A-Z]+)+\b/g, // QUOTA_EXCEEDED
  /\b\w+\[\]/g, // errors[]
  /\d{4}-\d\d-\d\dT\d\d:\d\d\S*/g, // a time that is not in the reader's zone
];

/** Products, and the kinds and values of Kubernetes that its users know. */
const KNOWN: ReadonlySet<string> = new Set([
  'BusyBox',
  'ConfigMap',
  'CronJob',
  'DaemonSet',
  'GitHub',
  'KubeSpan',
  'KubeVirt',
  'LoadBalancer',
  'NetworkPolicy',
  'NoExecute',
  'NoSchedule',
  'PodDisruptionBudget',
  'PodSecurity',
  'RoleBinding',
  'SideroLink',
  'WireGuard',
]);

const READ_TEXTS = `(root) => {
  const texts = [];
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  for (let node; (node = walker.nextNode()); ) {
    if (node.parentElement.closest(${JSON.stringify(VERBATIM)}) === null) texts.push(node.data);
  }
  return location.pathname.startsWith('/manual') ? [] : texts;
}`;

export async function internalNames(root: Locator): Promise<string[]> {
  const handle = await root.elementHandle();
  const read = await root.page().evaluateHandle(`(${READ_TEXTS})`);
  const texts = await read.evaluate((run, element) => (run as (of: unknown) => string[])(element), handle);
  return texts.flatMap((text) =>
    INTERNAL.flatMap((pattern) => text.match(pattern) ?? [])
      .filter((name) => !KNOWN.has(name.replace(/s$/, '')))
      .map((name) => `the internal name ${name} in "${text.slice(0, 120)}"`),
  );
}
