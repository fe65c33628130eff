/**
 * Every command that `explain` and `stuck` advise, by the side that runs it. Advice can name no other, and
 * test/isolation/advice.spec.ts runs each in its side's role.
 */

/** The planner does not know the tenant's name, so the API fills it in. */
const TENANT_FLAG = '--tenant TENANT';
const WHY = '--reason WHY';
/** Stands for a machine that the reader chooses. */
export const ANY_MACHINE = 'MACHINE';

export const withTenant = (text: string, tenant: string): string =>
  text.replaceAll(TENANT_FLAG, () => `--tenant ${tenant}`);

export type TenantCommand = string & { readonly side: 'tenant' };
export type OperatorCommand = string & { readonly side: 'operator' };

const tenant = (words: string): TenantCommand => `quorate ${words}` as TenantCommand;
const kubectl = (words: string): TenantCommand => `kubectl ${words}` as TenantCommand;
const operator = (words: string): OperatorCommand => `quorate ${words}` as OperatorCommand;

/** For a member with the role `operator`. A machine must be the tenant's. */
export const TENANT_COMMANDS = {
  explain: (cluster: string) => tenant(`cluster explain ${cluster}`),
  resume: (cluster: string) => tenant(`cluster resume ${cluster}`),
  resumeRollout: (cluster: string) => tenant(`cluster rollout resume ${cluster}`),
  retry: (cluster: string) => tenant(`cluster rollout retry ${cluster}`),
  startWindow: (cluster: string) => tenant(`cluster window start ${cluster}`),
  sync: () => tenant('template sync -f FILE'),
  listUpgrades: (cluster: string) => tenant(`cluster upgrades ${cluster}`),
  returnToTalos: (cluster: string, version: string) =>
    tenant(`cluster upgrade ${cluster} --talos v${version}`),
  resize: (cluster: string, size: string) => tenant(`cluster resize ${cluster} ${size}`),
  listBackups: (cluster: string) => tenant(`backup list --cluster ${cluster}`),
  restore: (cluster: string, backup: string) =>
    tenant(`backup restore ${cluster} ${backup} --reason rebuild`),
  cancelRestore: (cluster: string) => tenant(`backup cancel-restore ${cluster} ${WHY}`),
  kernelLog: (machineId: string) => tenant(`machine logs ${machineId}`),
  replace: (cluster: string, machine: string) =>
    tenant(`cluster machine replace ${cluster} ${machine} ${WHY}`),
  forceDelete: (cluster: string, machine: string) =>
    tenant(`cluster machine force-delete ${cluster} ${machine} ${WHY}`),
  unprotect: (cluster: string, machine: string) => tenant(`cluster machine unprotect ${cluster} ${machine}`),
  unlock: (cluster: string, machine: string) => tenant(`cluster machine unlock ${cluster} ${machine}`),
} as const;

/** These need a kubeconfig, and no role in Quorate. */
export const KUBECTL_COMMANDS = {
  listWebhooks: () => kubectl('get validatingwebhookconfigurations,mutatingwebhookconfigurations'),
  listPods: (namespace: string, app: string) => kubectl(`get pods -n ${namespace} -l k8s-app=${app} -o wide`),
} as const;

/** For a platform admin without a support session. A cluster must be managed, and a machine the platform's. */
export const OPERATOR_COMMANDS = {
  inspect: (cluster: string) => operator(`fleet control-plane ${cluster} ${TENANT_FLAG}`),
  resume: (cluster: string) => operator(`cluster resume ${cluster} ${TENANT_FLAG}`),
  timeline: (cluster: string) => operator(`cluster timeline ${cluster} ${TENANT_FLAG}`),
  retry: (cluster: string) => operator(`cluster rollout retry ${cluster} ${TENANT_FLAG}`),
  overrideWindow: (cluster: string) =>
    operator(`cluster platform override-window ${cluster} ${TENANT_FLAG} ${WHY}`),
  move: (cluster: string) => operator(`fleet move ${cluster} ${TENANT_FLAG} --to PROVIDER ${WHY}`),
  restore: (cluster: string) => operator(`cluster platform restore ${cluster} ${TENANT_FLAG} ${WHY}`),
  listBreakers: () => operator('platform breakers'),
  kernelLog: (machine: string) => operator(`fleet kernel-log ${machine}`),
  powerCycle: (cluster: string, machine: string) =>
    operator(`cluster platform power-cycle ${cluster} ${machine} ${TENANT_FLAG} ${WHY}`),
  overridePowerCycle: (cluster: string, machine: string) =>
    operator(`cluster platform power-cycle ${cluster} ${machine} ${TENANT_FLAG} ${WHY} --override`),
  replace: (cluster: string, machine: string) =>
    operator(`cluster machine replace ${cluster} ${machine} ${WHY} ${TENANT_FLAG}`),
  forceDelete: (cluster: string, machine: string) =>
    operator(`cluster machine force-delete ${cluster} ${machine} ${WHY} ${TENANT_FLAG}`),
  unprotect: (cluster: string, machine: string) =>
    operator(`cluster machine unprotect ${cluster} ${machine} ${TENANT_FLAG}`),
  forceDeleteStandby: (standby: string, machine: string) =>
    operator(`platform standby force-delete ${standby} ${machine} ${WHY}`),
} as const;

export type TenantCommandName = keyof typeof TENANT_COMMANDS;

/** The inverse of the table: which of the tenant's commands this is, and its arguments in their order. */
export function readTenantCommand(command: string): { name: TenantCommandName; args: string[] } | undefined {
  const ARGUMENT = '(\\S+)';
  for (const name of Object.keys(TENANT_COMMANDS) as TenantCommandName[]) {
    const match = new RegExp(`^${TENANT_COMMANDS[name](ARGUMENT, ARGUMENT)}$`).exec(command);
    if (match !== null) {
      return { name, args: match.slice(1) };
    }
  }
  return undefined;
}

const READS = [
  TENANT_COMMANDS.explain(''),
  TENANT_COMMANDS.listUpgrades(''),
  TENANT_COMMANDS.listBackups(''),
  kubectl('get '),
];

/** Whether a viewer may run the tenant's command too. */
export const isForViewers = (command: string): boolean => READS.some((start) => command.startsWith(start));
