/** Waits for what runs inside the cluster: manifests, konnectivity's agents, DNS and the autoscaler. */
import { AGENT } from '../../../konnectivity/konnectivity';
import { MINUTE_MS } from '../../../shared/units';
import { NOT_RUNNING } from '../../autoscaling/plan-pool-nodes';
import type { AddonWait } from '../../model/wait';
import { KUBECTL_COMMANDS, TENANT_COMMANDS } from '../advised-commands';
import { tenantActs } from '../remedies';
import { NOTIFY_DELAY_MS, type CauseRules } from './cause-rule';

/** At 20 seconds for each Node, a restart of 150 agents takes less than this. */
const AGENT_RESTART_LIMIT_MS = 60 * MINUTE_MS;

const TENANT_FIXES = { actor: 'tenant', stuck: 'never', notifyAfterMs: NOTIFY_DELAY_MS } as const;
/** A condition reports the fault, and no change waits for it. */
const TENANT_MAY_FIX = { ...TENANT_FIXES, notifyAfterMs: 'never' } as const;

export const ADDON_CAUSES: CauseRules<AddonWait> = {
  ManifestFailed: {
    summary: 'a manifest could not be applied, and is tried again',
    tenantText: ({ error }) => error,
    operatorSubject: 'a manifest',
    remedy: 'Fix the manifest, or add what it depends on.',
    ...TENANT_FIXES,
  },
  BootstrapManifests: {
    summary: 'CoreDNS, flannel or kube-proxy could not be updated',
    tenantText: ({ error }) => error,
    remedy: "Check the cluster's admission webhooks.",
    ...TENANT_FIXES,
  },
  PoolNodes: {
    summary: "the Nodes could not be given their pools' labels and taints",
    tenantText: ({ error }) => error,
    remedy: 'Check the admission webhooks that intercept Nodes.',
    ...TENANT_FIXES,
  },
  AutoscalerNotRunning: { summary: NOT_RUNNING, actor: 'nobody' },
  ProviderId: {
    summary: 'a Node waits for a cloud controller to give it a provider ID',
    remedy: 'Check the cloud controller.',
    ...TENANT_MAY_FIX,
  },
  ServingCertificate: {
    summary: "a worker's request for a serving certificate is pending",
    tenantText: ({ why }) =>
      `its request for a serving certificate is pending, so it has no logs or metrics: ${why}`,
    remedy: 'Check the request, and approve it yourself.',
    ...TENANT_MAY_FIX,
  },
  Konnectivity: {
    summary: 'konnectivity agents are disconnected or restarting',
    tenantText: ({ condition }) => condition.message,
    remedy: 'If it lasts, check the agents and their path to the control plane.',
    ...TENANT_MAY_FIX,
  },
  WorkloadNetwork: {
    summary: 'DNS or the network between the machines is not ready',
    text: ({ condition }) => condition.message,
    remedy: "If it lasts, run the cluster's check.",
    ...TENANT_MAY_FIX,
  },
  AgentRestart: {
    summary: "the platform's restart of the konnectivity agents has not finished",
    tenantText: ({ condition }) => condition.message,
    actor: 'tenant',
    remedy: 'Fix the webhook or the agent that blocks it.',
    advise: ({ on, condition: { reason } }) => {
      if (reason === 'WebhookCanBlock') {
        return tenantActs(`Exclude ${AGENT.namespace} from the webhook. The restart then begins by itself.`);
      }
      return reason === 'Applying'
        ? tenantActs(
            'Find the agent that is not ready:',
            KUBECTL_COMMANDS.listPods(AGENT.namespace, AGENT.name),
          )
        : tenantActs('See what is blocking it:', TENANT_COMMANDS.explain(on));
    },
    stuck: { kind: 'Cluster', after: AGENT_RESTART_LIMIT_MS },
    notifyAfterMs: 0,
  },
};
