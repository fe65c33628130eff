/** Which actions of the audit log change nothing. Any other counts as a change, so that no view hides a new action. */
import { ACCESS_MATRIX } from '../access/access-matrix';
import { READ_METHOD_NAMES } from '../talos-access/talos-methods';

const READING_VERB = /^(get|list|read|watch|status|explain)(-|$)/;

/** Each request of a support session has an entry that is named after its row of the access matrix. */
const SUPPORT_READS = ACCESS_MATRIX.filter(({ verb }) => READING_VERB.test(verb)).map(
  ({ resource, verb }) => `support.${resource}.${verb}`,
);

/** Downloads of a backup or of the log take data out of the platform, and are not among these. */
export const READ_ACTIONS: readonly string[] = [
  ...SUPPORT_READS,
  ...READ_METHOD_NAMES.map((method) => `talos-api.${method}`),
  'access.list',
  'cluster.explain',
  'cluster.timeline',
  'kernel-log.get',
  'logs.get',
  'template.export',
  // The calls that were too many for entries of their own. Only reads and denials are merged so.
  'several',
];
