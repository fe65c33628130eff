/** Waits of a CA rotation. An error of the Kubernetes API can name the tenant's webhooks and workloads. */
import { EXTENSION_CONFIG_MAP } from '../../../rotation/credential-record';
import { firstFew } from '../../../shared/first-few';
import { formatTime } from '../../../shared/format-time';
import type { RotationWait } from '../../model/wait';
import { describeKeyWait } from '../../observe/changes/observe-signing-key';
import { offerForce } from '../stuck-advice';
import { NOTIFY_DELAY_MS, type CauseRules } from './cause-rule';

const API_REFUSES = {
  actor: 'tenant',
  remedy: "Check the cluster's admission webhooks.",
  stuck: 'never',
  notifyAfterMs: NOTIFY_DELAY_MS,
} as const;

export const ROTATION_CAUSES: CauseRules<RotationWait> = {
  RotationAwaitsMachines: {
    summary: 'the CA rotation is waiting for machines to be healthy with their config',
    text: ({ hostnames }) =>
      `CA rotation is waiting for machines to be healthy with their config, or removed: ${firstFew(hostnames)}`,
    actor: 'nobody',
  },
  RotationAwaitsKept: {
    summary: 'the CA rotation goes on once the failed machines that are kept are gone',
    text: ({ hostnames }) =>
      `CA rotation is waiting for the removal of failed machines, which quorate stuck lists: ${firstFew(hostnames)}`,
    actor: 'nobody',
  },
  RotationAwaitsRestore: { summary: 'CA rotation is waiting for the restore', actor: 'nobody' },
  RotationAwaitsMove: {
    summary: 'the new discovery identity is waiting for a move that brings the control plane to one provider',
    actor: 'platform',
    remedy: 'A platform operator must move the control plane.',
    stuck: 'never',
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  RotationAwaitsAgents: {
    summary: 'waiting for the konnectivity agents to connect with the new CA',
    tenantText: ({ why }) => why,
    actor: 'nobody',
  },
  RotationGrace: {
    summary: 'the new CAs start signing after the grace period',
    text: ({ until }) =>
      `the new CAs start signing at ${formatTime(until)}: give the new CA to clients that have the old one before then, and restart pods afterwards`,
    actor: 'nobody',
  },
  KeyPublication: {
    summary:
      'the new signing key signs once the services that trust the cluster have had an hour to fetch it',
    text: describeKeyWait,
    actor: 'nobody',
  },
  TokenRenewal: {
    summary: "the old signing key is dropped once kubelets have had an hour to renew pods' tokens",
    text: describeKeyWait,
    actor: 'nobody',
  },
  CertificateChain: {
    summary: 'waiting for the certificate chain that pods with an earlier CA accept',
    actor: 'nobody',
  },
  TokenCache: { summary: 'waiting for the API servers to forget the old bootstrap token', actor: 'nobody' },
  WorkloadRestart: {
    summary: 'waiting to restart the kube-system workloads',
    tenantText: ({ error, rolling }) => {
      const first = rolling && `${firstFew(rolling)} must finish restarting first`;
      return `waiting to restart the kube-system workloads: ${error ?? first ?? 'no API server is ready'}`;
    },
    actor: 'nobody',
  },
  NodeCredentials: {
    summary: "could not update the bootstrap tokens and kubelets' renewals",
    tenantText: ({ error }) => `could not update the bootstrap tokens and kubelets' renewals: ${error}`,
    ...API_REFUSES,
  },
  ExtensionCas: {
    summary: 'could not remove replaced CAs from the ConfigMap of client CAs',
    tenantText: ({ error }) => `could not remove replaced CAs from ${EXTENSION_CONFIG_MAP}: ${error}`,
    ...API_REFUSES,
  },
  WorkerRemoval: {
    summary: 'the CA rotation waits for the removal of a worker',
    tenantText: ({ why }) => `the CA rotation waits for its removal, because ${why}`,
    actor: 'tenant',
    remedy: 'Let the worker leave, or force its removal.',
    advise: ({ machine }, snapshot) =>
      offerForce(snapshot, machine, 'The rotation goes on when the worker is gone.'),
    // A leak cannot wait, so the removal can be forced at once.
    stuck: { kind: 'Machine', after: 0 },
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
};
