/** Keeps a command that changed nothing from reporting success while an earlier change is halted. */
import type { Cluster, Halt, Operation } from '../api/api-types';
import { CliError } from '../cli-error';
import { EXIT } from '../exit-codes';
import { plain } from '../output/plain-text';

/** The error code that each halting condition reason has on servers up to release 0.7.0. */
const OLDER_CODES: Readonly<Record<string, string>> = {
  ProvisioningFailed: 'PROVISIONING_FAILED',
  RolledBack: 'ROLLED_BACK',
  UpgradeTimedOut: 'UPGRADE_TIMED_OUT',
  VersionAhead: 'VERSION_AHEAD',
  ComponentTimedOut: 'COMPONENT_TIMED_OUT',
  ComponentRefused: 'COMPONENT_REFUSED',
  Aborted: 'UPGRADE_ABORTED',
  ManifestRefused: 'MANIFEST_REFUSED',
  ConfigRejected: 'CONFIG_REJECTED',
  ConfigRolledBack: 'CONFIG_REJECTED',
};

/** A server of an older release lists no halts, but its cluster's conditions still show why the last operation failed. */
export function inferHalts({ error, requestedBy }: Operation, { name, conditions }: Cluster): Halt[] {
  const condition = conditions.find(({ reason }) => error !== null && OLDER_CODES[reason] === error.code);
  if (error === null || condition === undefined) {
    return [];
  }
  const command = `quorate cluster explain ${name}`;
  const requester = requestedBy.startsWith('platform:') ? 'platform' : 'tenant';
  return [
    {
      code: error.code,
      message: condition.message,
      requester,
      action: `To see what to do, run: ${command}`,
      command,
    },
  ];
}

/** Fails with the message `headline` if a change of the tenant is halted. */
export function refuseHalts(cluster: string, halts: readonly Halt[], headline: string): void {
  const own = halts.filter(({ requester }) => requester === 'tenant');
  const [first] = own;
  if (first !== undefined) {
    throw new CliError(`${headline} [${first.code}]`, {
      exitCode: EXIT.operationFailed,
      why: own.map(({ message }) => plain(message)),
      next: first.command ?? `quorate cluster explain ${cluster}`,
    });
  }
}
