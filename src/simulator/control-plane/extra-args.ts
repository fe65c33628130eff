/** Filters the `extraArgs` for a host process: none may name a file, open a port or select the storage. */
import { asText, type ClusterSection, type ComponentSection, type StaticPod } from '../config/node-config';

const ALLOWED: Readonly<Record<StaticPod, readonly string[]>> = {
  'kube-apiserver': [
    'feature-gates',
    'runtime-config',
    'event-ttl',
    'goaway-chance',
    'service-node-port-range',
    'request-timeout',
    'min-request-timeout',
    'shutdown-watch-termination-grace-period',
    'default-watch-cache-size',
    'default-not-ready-toleration-seconds',
    'default-unreachable-toleration-seconds',
    'max-requests-inflight',
    'max-mutating-requests-inflight',
    'enable-admission-plugins',
    'disable-admission-plugins',
    'service-account-issuer',
    'service-account-jwks-uri',
    'api-audiences',
    'oidc-issuer-url',
    'oidc-client-id',
    'oidc-username-claim',
    'oidc-username-prefix',
    'oidc-groups-claim',
    'oidc-groups-prefix',
    'oidc-required-claim',
    'oidc-signing-algs',
    'audit-webhook-mode',
    'audit-webhook-batch-max-size',
    'audit-webhook-batch-max-wait',
    'audit-webhook-truncate-enabled',
    'audit-webhook-truncate-max-batch-size',
  ],
  'kube-controller-manager': [
    'feature-gates',
    'node-monitor-period',
    'node-monitor-grace-period',
    'terminated-pod-gc-threshold',
    'attach-detach-reconcile-sync-period',
    'node-cidr-mask-size',
    'node-cidr-mask-size-ipv4',
    'node-cidr-mask-size-ipv6',
    'horizontal-pod-autoscaler-sync-period',
    'horizontal-pod-autoscaler-downscale-stabilization',
    'horizontal-pod-autoscaler-tolerance',
    'horizontal-pod-autoscaler-cpu-initialization-period',
    'authentication-tolerate-lookup-failure',
  ],
  'kube-scheduler': ['feature-gates', 'authentication-tolerate-lookup-failure'],
};

/** Quorate itself sets these, and the simulator has its own values for them, so they deserve no warning. */
const REPLACED: readonly string[] = [
  'bind-address',
  'master',
  'audit-webhook-config-file',
  'egress-selector-config-file',
  'endpoint-reconciler-type',
  'tls-sni-cert-key',
];

const SECTIONS = {
  'kube-apiserver': 'apiServer',
  'kube-controller-manager': 'controllerManager',
  'kube-scheduler': 'scheduler',
} as const;

/** A list value repeats the flag. */
export type Flags = Readonly<Record<string, string | readonly string[]>>;

export const sectionOf = (cluster: ClusterSection, name: StaticPod): ComponentSection =>
  cluster[SECTIONS[name]] ?? {};

export function extraArgs(cluster: ClusterSection, name: StaticPod): Record<string, string[]> {
  const entries = Object.entries(sectionOf(cluster, name).extraArgs ?? {});
  return Object.fromEntries(entries.map(([flag, value]) => [flag, [value].flat().map(asText)]));
}

export function filterExtraArgs(
  cluster: ClusterSection,
  name: StaticPod,
): { allowed: Record<string, string[]>; ignored: string[] } {
  const entries = Object.entries(extraArgs(cluster, name));
  return {
    allowed: Object.fromEntries(entries.filter(([flag]) => ALLOWED[name].includes(flag))),
    ignored: entries.map(([flag]) => flag).filter((flag) => ![...ALLOWED[name], ...REPLACED].includes(flag)),
  };
}

/** Of a component's environment, only the settings of Go's garbage collector reach a host process. */
export const allowedEnvironment = (cluster: ClusterSection, name: StaticPod): Record<string, string> =>
  Object.fromEntries(
    Object.entries(sectionOf(cluster, name).env ?? {})
      .filter(([variable]) => ['GOMEMLIMIT', 'GOGC'].includes(variable))
      .map(([variable, value]) => [variable, asText(value)]),
  );

export const toArguments = (flags: Flags): string[] =>
  Object.entries(flags)
    .sort(([a], [b]) => a.localeCompare(b, 'en'))
    .flatMap(([flag, values]) => [values].flat().map((value) => `--${flag}=${value}`));
