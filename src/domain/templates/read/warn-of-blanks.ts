/** Says what a key without a value means. It is often left over when its last item is commented out. */
import { join, type Spot } from '../../yaml/fields';
import type { Report } from '../../yaml/report';
import { isNull } from '../../yaml/yaml-tree';
import { FEATURE_NAMES, FEATURES, keyOfFeature } from '../feature-table';
import { ONE_AT_A_TIME, POOL_ROWS } from '../pool-table';

const INHERITED = 'the list of the set or the cluster applies, or else the machines keep their image';
const NO_DISK = 'no install disk is chosen here';

/** By key, or by parent and key. Any other key is ignored if it has no value. */
const MEANINGS: Readonly<Record<string, string | null>> = {
  features: 'every feature has its default, and every address may connect to the Kubernetes API',
  ...Object.fromEntries(FEATURE_NAMES.map((name) => [keyOfFeature(name), FEATURES[name].whenBlank])),
  'backupConfiguration.interval': FEATURES.backupIntervalSeconds.whenBlank,
  upgradeOrder: 'the order is normal',
  maintenanceWindow: 'there is no window, and maintenance may start at any time',
  ttl: 'the cluster does not expire',
  days: 'the window opens every day',
  duration: 'the window lasts 4h',
  excludedDates: 'no date is excluded',
  manifests: 'there are no manifests, and the objects of earlier full manifests are deleted',
  healthchecks: 'no health check runs before a reboot',
  interval: 'a failed check runs again after 30s',
  patches: 'this document has no patches',
  labels: 'there are no labels',
  annotations: 'there are no annotations',
  systemExtensions: INHERITED,
  kernelArgs: INHERITED,
  managed: 'the control plane is not managed',
  provider: 'the provider is default',
  'managed.size': 'the size is xs, which has one machine',
  machines: 'the set lists no machines, and any that it listed before are wiped',
  machineClass: 'the set has no machine class',
  bootstrapSpec: 'a new cluster starts empty, and no backup is restored',
  'Workers.name': 'the set is named workers',
  ...Object.fromEntries(POOL_ROWS.map(({ key, whenBlank }) => [key, whenBlank])),
  rolling: ONE_AT_A_TIME,
  maxParallelism: ONE_AT_A_TIME,
  type: 'the strategy is Rolling',
  locked: 'the machine is not locked',
  install: NO_DISK,
  disk: NO_DISK,
  diskSelector: NO_DISK,
};

/** The contents of patches, manifests and Jobs are not template fields. `authorizedNetworks` has its own rule. */
const SKIPPED = new Set(['inline', 'job', 'authorizedNetworks']);

/** Call it after the document was read: a key that has an error gets no warning. */
export function warnOfBlanks(documents: readonly Spot[], report: Report): void {
  const refused = new Set(report.violations.map(({ path }) => path));
  const visit = ({ node, path }: Spot, parent: string): void => {
    if (node.kind === 'list') {
      node.items.forEach((item, index) => visit({ node: item, path: `${path}[${index}]` }, parent));
    }
    for (const { key, value } of node.kind === 'map' ? node.entries : []) {
      const here = join(path, key.text);
      const isEntry = parent === 'labels' || parent === 'annotations';
      if (refused.has(here) || (SKIPPED.has(key.text) && !isEntry)) {
        continue;
      }
      if (isNull(value)) {
        const meaning = MEANINGS[`${parent}.${key.text}`] ?? MEANINGS[key.text] ?? 'it is ignored';
        report.warn(key.at, {
          path: here,
          code: 'KEY_WITHOUT_VALUE',
          reason: `This key has no value, so ${isEntry ? 'its value is the empty string' : meaning}.`,
          remedy: 'Give it a value, or remove the key.',
        });
      }
      visit({ node: value, path: here }, key.text);
    }
  };
  documents.forEach((document) => visit(document, document.path.replace(/\[.*/s, '')));
}
