/** Finds the admission webhooks that can stop the cluster itself when their own pods are away. */

/**
 * `system pods`: a konnectivity agent cannot start or renew its token. `drains`: a Node cannot be cordoned or emptied.
 * `certificate requests`: a kubelet without a certificate cannot start, which matters during a CA rotation.
 */
export type Blocked = 'system pods' | 'leases' | 'drains' | 'certificate requests';

/** The fix for a webhook that blocks system pods or leases. */
export const EXCLUDE_SYSTEM = "exclude kube-system with the webhook's namespaceSelector";

export interface BlockingWebhook {
  /** The configuration's kind in lower case and its name, as kubectl takes them. */
  readonly configuration: string;
  readonly blocks: readonly Blocked[];
}

interface Rule {
  readonly operations: readonly string[];
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly scope?: string | undefined;
}

interface Selector {
  readonly matchLabels?: Readonly<Record<string, string>> | undefined;
  readonly matchExpressions?:
    | readonly {
        readonly key: string;
        readonly operator: string;
        readonly values?: readonly string[] | undefined;
      }[]
    | undefined;
}

export interface Webhook {
  readonly failurePolicy?: string | undefined;
  readonly rules?: readonly Rule[] | undefined;
  readonly namespaceSelector?: Selector | undefined;
  readonly objectSelector?: Selector | undefined;
  readonly matchConditions?: readonly unknown[] | undefined;
}

type Labels = Readonly<Record<string, string>>;
type Request = readonly [operation: string, group: string, resource: string, scope: string];

const IN_KUBE_SYSTEM: Readonly<Record<'system pods' | 'leases', readonly Request[]>> = {
  'system pods': [
    ['CREATE', '', 'pods', 'Namespaced'],
    ['CREATE', '', 'serviceaccounts/token', 'Namespaced'],
  ],
  leases: [['UPDATE', 'coordination.k8s.io', 'leases', 'Namespaced']],
};
const OF_DRAIN: readonly Request[] = [
  ['UPDATE', '', 'nodes', 'Cluster'],
  ['CREATE', '', 'pods/eviction', 'Namespaced'],
];
const OF_CERTIFICATE: readonly Request[] = [
  ['CREATE', 'certificates.k8s.io', 'certificatesigningrequests', 'Cluster'],
  ['UPDATE', 'certificates.k8s.io', 'certificatesigningrequests/approval', 'Cluster'],
  ['UPDATE', 'certificates.k8s.io', 'certificatesigningrequests/status', 'Cluster'],
];

/**
 * What a webhook refuses while it cannot be reached. It blocks drains only if its pods are on a single Node, which the
 * caller checks. One with match conditions or required labels is taken to be narrowed on purpose, except for certificate
 * requests, where a wrong guess only makes a CA rotation wait for the konnectivity agents.
 */
export function blockedBy(webhook: Webhook, kubeSystem: Labels): Blocked[] {
  const { failurePolicy, rules = [], namespaceSelector, objectSelector, matchConditions = [] } = webhook;
  if (failurePolicy === 'Ignore' || !selects(objectSelector, {})) {
    return [];
  }
  const intercepts = (requests: readonly Request[]): boolean =>
    requests.some((request) => rules.some((rule) => matches(rule, request)));
  const certificates = intercepts(OF_CERTIFICATE) ? (['certificate requests'] as const) : [];
  if (matchConditions.length > 0) {
    return [...certificates];
  }
  const inSystem = selects(namespaceSelector, kubeSystem);
  return [
    ...(inSystem && intercepts(IN_KUBE_SYSTEM['system pods']) ? (['system pods'] as const) : []),
    ...(inSystem && intercepts(IN_KUBE_SYSTEM.leases) ? (['leases'] as const) : []),
    ...(intercepts(OF_DRAIN) ? (['drains'] as const) : []),
    ...certificates,
  ];
}

/** `*` among the resources means every resource, but none of their subresources. */
function matches({ operations, apiGroups, resources, scope = '*' }: Rule, request: Request): boolean {
  const [operation, group, path, wantedScope] = request;
  const [resource, subresource = ''] = path.split('/');
  const isLike = (pattern: string, value: string | undefined): boolean =>
    pattern === '*' || pattern === value;
  return (
    operations.some((one) => isLike(one, operation)) &&
    apiGroups.some((one) => isLike(one, group)) &&
    isLike(scope, wantedScope) &&
    resources.some((one) => {
      const [named = '', below = ''] = one.split('/');
      return isLike(named, resource) && isLike(below, subresource);
    })
  );
}

function selects({ matchLabels = {}, matchExpressions = [] }: Selector = {}, labels: Labels): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, operator, values = [] }) => {
      const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
      const isMet = value !== undefined && (operator.includes('Exist') || values.includes(value));
      return isMet === (operator === 'In' || operator === 'Exists');
    })
  );
}
