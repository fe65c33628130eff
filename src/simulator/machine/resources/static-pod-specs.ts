/** The static pods that Talos wants, which change as soon as a config is applied. */
import { isDeepStrictEqual } from 'node:util';
import type { NodeConfig, StaticPod } from '../../config/node-config';
import { sectionOf, toArguments } from '../../control-plane/extra-args';
import { talosFlags } from '../../control-plane/talos-flags';
import type { KubeObject } from '../../kubernetes/kube-object';

export interface StaticPodSpec {
  readonly name: StaticPod;
  readonly image: string;
  readonly manifest: KubeObject;
  readonly config: NodeConfig;
}

export class StaticPodSpecs {
  /** How often Talos has renewed the pods' secrets by itself. */
  secretsRenewals = 0;
  private readonly versions = new Map<string, { content: unknown; version: number }>();

  render(
    name: StaticPod,
    config: NodeConfig,
    talosMinor: number,
    controllerFlags: Readonly<Record<string, string>> = {},
  ): StaticPodSpec {
    const { cluster } = config;
    const section = sectionOf(cluster, name);
    const image = section.image ?? `registry.k8s.io/${name}:v${config.components[name]}`;
    const flags = {
      ...talosFlags(name, config, talosMinor),
      ...(name !== 'kube-apiserver' && controllerFlags),
    };
    const annotations = {
      'talos.dev/config-version': this.versionOf(name, [section, flags]),
      'talos.dev/secrets-version': this.versionOf('secrets', [
        cluster.ca,
        cluster.acceptedCAs,
        cluster.token,
        config.keys,
        cluster.secretboxEncryptionSecret,
        cluster.aescbcEncryptionSecret,
        cluster.controlPlane,
        config.apiServerSans,
        this.secretsRenewals,
      ]),
      ...(name === 'kube-apiserver' && { 'talos.dev/config-file-version': this.configFileVersion(config) }),
    };
    const labels = { tier: 'control-plane', 'k8s-app': name, component: name };
    const containers = [{ name, image, command: [`/usr/local/bin/${name}`, ...toArguments(flags)] }];
    const manifest = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, namespace: 'kube-system', annotations, labels },
      spec: { hostNetwork: true, priorityClassName: 'system-cluster-critical', containers },
    };
    return { name, image, manifest, config };
  }

  /** Talos includes the scheduler's settings, so a scheduler change also replaces the API server. */
  private configFileVersion({ cluster: { apiServer, scheduler } }: NodeConfig): string {
    return [apiServer?.admissionControl, apiServer?.auditPolicy, apiServer?.authorizationConfig, scheduler]
      .map((content, index) => this.versionOf(`file-${index}`, content))
      .join('');
  }

  /** Counts changes since boot, like the version of a Talos resource: a rollback gets a new number. */
  private versionOf(key: string, content: unknown): string {
    let known = this.versions.get(key);
    if (known === undefined || !isDeepStrictEqual(known.content, content)) {
      known = { content, version: (known?.version ?? 0) + 1 };
      this.versions.set(key, known);
    }
    return String(known.version);
  }
}
