/** Waits for machines: from a provider, from the tenant, or within a quota. No text quotes a provider. */
import { describeShortage } from '../../../quota/machine-quotas';
import { counted } from '../../../shared/counted';
import { MINUTE_MS } from '../../../shared/units';
import type { ClusterSnapshot, MachineRequestView } from '../../model/cluster-snapshot';
import type { Remedy } from '../../model/remedy';
import type { SupplyWait } from '../../model/wait';
import { isRunByPlatform, isManaged } from '../../observe/supply/is-run-by-platform';
import { isProviderOffline } from '../../observe/supply/observe-requests';
import { TENANT_COMMANDS, OPERATOR_COMMANDS } from '../advised-commands';
import { tellTenant, platformActs, tenantActs, tellOperators } from '../remedies';
import { adviseForcing } from '../stuck-advice';
import { NOTIFY_DELAY_MS, type CauseRules } from './cause-rule';
import { isBeingRemoved } from '../../observe/supply/read-departure';

/** A machine request counts as stuck after waiting this long for its provider. */
export const PROVIDER_LIMIT_MS = 15 * MINUTE_MS;

const WAIT_OR_CONTACT = "Wait, or contact the provider's operator.";

const AT_PROVIDER = {
  kind: 'MachineRequest',
  after: PROVIDER_LIMIT_MS,
  waitsFor: () => 'WaitingForProvider' as const,
} as const;

export const SUPPLY_CAUSES: CauseRules<SupplyWait> = {
  MachineNotRegistered: {
    summary: 'a machine that the template lists is not registered yet',
    text: () => 'not registered yet',
    actor: 'tenant',
    remedy: 'Boot the machine, or remove it from the template.',
    stuck: 'never',
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  MachineInUse: {
    summary: 'a machine that the template lists is in use by another cluster',
    text: () => 'in use by another cluster',
    actor: 'tenant',
    remedy: 'Remove the machine from one of the templates.',
    stuck: 'never',
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  TooFewMachines: {
    summary: 'a machine class matches too few machines',
    text: ({ found, wanted }) =>
      `only ${found} of ${counted(wanted, 'machine')} found: join or label more for its machine class`,
    actor: 'tenant',
    remedy: 'Add machines, or ask for fewer.',
    stuck: 'never',
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  MachineSourceMissing: {
    summary: 'the machine class or provider does not exist',
    actor: 'tenant',
    remedy: 'Create it, or name another in the template.',
    stuck: 'never',
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  QuotaFull: {
    summary: 'a quota allows no more workers',
    text: ({ quota }) => `no new worker can be requested: ${describeShortage(quota)}`,
    actor: 'tenant',
    remedy: 'Remove workers, or ask for a larger quota.',
    stuck: 'never',
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  InstallerImage: { summary: 'no installer image yet', actor: 'nobody' },
  MemberListPending: {
    summary: 'a replacement waits until the workers have the address of the restored control plane',
    actor: 'nobody',
  },
  ImageFactory: {
    summary: 'the Image Factory has not registered a schematic',
    text: ({ error }) => error,
    actor: 'platform',
    remedy: 'A platform operator must check the Image Factory, and the extensions that it offers.',
    stuck: 'never',
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  Provisioning: {
    summary: 'the provider is creating a machine',
    text: ({ request: { phase, lacksCapacity } }) => {
      const trouble = lacksCapacity ? 'has no room for a machine of this size,' : 'failed';
      return phase === 'Failed'
        ? `the provider ${trouble} and will try again`
        : `the machine is being provisioned (${phase})`;
    },
    actor: 'either',
    remedy: "Check the provider's agent and its capacity.",
    advise: ({ request }, snapshot) => adviseOnCreation(snapshot, request),
    stuck: {
      ...AT_PROVIDER,
      text: ({ request }) => `the provider ${describeDelay(request)}; waiting to create the machine`,
    },
    notifyAfterMs: 0,
  },
  ProvisioningFailed: {
    summary: 'the provider cannot create this machine',
    actor: 'either',
    remedy: "Read the provider agent's log, or choose another size.",
    advise: ({ request }, snapshot) => {
      const fix = "Contact the provider's operator, or choose another size and run:";
      const remedy = tellTenant(runnerOf(snapshot, request), fix, TENANT_COMMANDS.sync());
      return withMove(snapshot, request, remedy, "Read the provider agent's log, and fix the cause.");
    },
    stuck: { kind: 'MachineRequest', after: 0 },
    notifyAfterMs: 0,
  },
  Deprovisioning: {
    summary: 'the provider is destroying the machine',
    actor: 'either',
    remedy: "Read the provider agent's log.",
    advise: ({ request }, snapshot) => tellTenant(runnerOf(snapshot, request), WAIT_OR_CONTACT),
    stuck: { ...AT_PROVIDER, text: () => 'the provider is slow; waiting to destroy the machine' },
    notifyAfterMs: 0,
  },
  ProviderOffline: {
    summary: 'the provider is offline',
    text: ({ request }) =>
      `the provider is offline; waiting to ${request.gateOpenedAt === undefined ? 'create' : 'destroy'} the machine`,
    actor: 'either',
    remedy: 'Start its agent. A removal can be forced.',
    advise: ({ on, request }, snapshot) =>
      request.gateOpenedAt === undefined
        ? adviseOnCreation(snapshot, request)
        : adviseForcing(snapshot, request, on, 'Removal resumes when the provider reconnects.'),
    stuck: { ...AT_PROVIDER, after: 0 },
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  DeletionDecision: {
    summary: 'the provider cannot prove that the VM which it would delete is this machine',
    text: ({ request }) =>
      isBeingRemoved(request)
        ? 'the machine does not answer, so it is not deleted until someone has checked that it still exists'
        : 'the provider has not delivered a working machine',
    actor: 'either',
    remedy: 'Look for the VM. Then start it, approve its deletion, or forget it.',
    advise: ({ on, request: { name, undecided } }, { cluster }) => {
      const advice = `Look for the VM ${name} at its provider. If it is only stopped, start it. If it exists but cannot run, approve its deletion with --destroy. If it is gone, its ID may be another VM's by now, so only forget it:`;
      return undecided?.ofPlatform
        ? {
            ...platformActs(advice, OPERATOR_COMMANDS.forceDelete(cluster.name, on)),
            forceable: true,
            ofPlatform: true,
          }
        : { ...tenantActs(advice, TENANT_COMMANDS.forceDelete(cluster.name, on)), forceable: true };
    },
    stuck: { kind: 'MachineRequest', after: 0 },
    notifyAfterMs: 0,
  },
};

const runnerOf = (snapshot: ClusterSnapshot, request: MachineRequestView): Remedy['actor'] =>
  isRunByPlatform(snapshot, request) ? 'platform' : 'tenant';

function describeDelay({ lacksCapacity, phase }: MachineRequestView): string {
  if (lacksCapacity === true) {
    return 'has no room';
  }
  return phase === 'Failed' ? 'failed and will try again' : 'is slow';
}

function adviseOnCreation(snapshot: ClusterSnapshot, request: MachineRequestView): Remedy {
  const remedy = tellTenant(runnerOf(snapshot, request), describeWayOut(request));
  return withMove(snapshot, request, remedy, "Check the provider's agent and its capacity.");
}

function describeWayOut(request: MachineRequestView): string {
  if (isProviderOffline(request)) {
    return 'Provisioning resumes when the provider reconnects.';
  }
  return request.lacksCapacity === true
    ? "Provisioning resumes when the provider has room. Contact the provider's operator, or choose a smaller size."
    : WAIT_OR_CONTACT;
}

/** Adds the advice for operators if the provider is theirs. They can move only a managed control plane. */
function withMove(
  snapshot: ClusterSnapshot,
  request: MachineRequestView,
  remedy: Remedy,
  advice: string,
): Remedy {
  if (!isManaged(snapshot, request)) {
    return remedy.actor === 'platform' ? tellOperators(remedy, advice) : remedy;
  }
  const move = OPERATOR_COMMANDS.move(snapshot.cluster.name);
  return tellOperators(remedy, `${advice} To get the machine from another provider:`, move);
}
