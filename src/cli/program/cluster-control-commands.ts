import type { Command, Option } from 'commander';
import type * as backups from '../commands/backups/backup-actions';
import type * as actions from '../commands/clusters/cluster-control-actions';
import type * as machines from '../commands/clusters/machine-control-actions';
import type * as maintenance from '../commands/maintenance/maintenance-actions';
import { WAIT_MINUTES } from '../default-wait';
import { required, option, leaf, group } from './declare-leaf';
import { CONFIRM, DELETE, WAIT } from './template-commands';

const load = (): typeof actions => require('../commands/clusters/cluster-control-actions') as typeof actions;
const loadBackups = (): typeof backups => require('../commands/backups/backup-actions') as typeof backups;
const loadMachines = (): typeof machines =>
  require('../commands/clusters/machine-control-actions') as typeof machines;
const loadMaintenance = (): typeof maintenance =>
  require('../commands/maintenance/maintenance-actions') as typeof maintenance;

export const REASON = (): Option =>
  required('--reason <text>', 'reason, shown by explain and in the audit log');

export const UNPROTECTED_RESTORE = (): Option =>
  option('--allow-unprotected', 'go on if the current etcd cannot be backed up first');
export const DRY_RUN = (): Option => option('--dry-run', 'show what would happen without changing anything');

export function declareClusterControlCommands(cluster: Command): void {
  leaf(cluster, {
    usage: 'pause <name>',
    about: 'Pause all actions on a cluster, including deletion',
    examples: ['quorate cluster pause shop --reason "audit until Friday"'],
    options: [REASON()],
    run: () => load().pause,
  });
  leaf(cluster, {
    usage: 'resume <name>',
    about: 'Resume a paused cluster',
    examples: ['quorate cluster resume shop', 'quorate cluster resume shop --dry-run'],
    options: [DRY_RUN()],
    run: () => load().resume,
  });
  leaf(cluster, {
    usage: 'extend <name>',
    about: "Extend a cluster's lifetime; no sync of the same template undoes that",
    summary: "Extend a cluster's lifetime",
    examples: ['quorate cluster extend pr-17 --ttl 4h'],
    options: [required('--ttl <duration>', 'keep the cluster at least this long from now, from 1m to 365d')],
    run: () => load().extend,
  });
  leaf(cluster, {
    usage: 'protect <name>',
    about: 'Protect a cluster from deletion',
    examples: ['quorate cluster protect shop'],
    run: () => load().setProtection('protect'),
  });
  leaf(cluster, {
    usage: 'unprotect <name>',
    about: 'Allow a protected cluster to be deleted again',
    examples: ['quorate cluster unprotect shop'],
    run: () => load().setProtection('unprotect'),
  });
  leaf(cluster, {
    usage: 'rotate-ca <name>',
    about:
      'Rotate the CAs and tokens, which ends break-glass access and the credentials of removed workers; it waits for no upgrade',
    summary: 'Rotate the CAs, ending all earlier certificates',
    examples: [
      'quorate cluster rotate-ca shop --reason "a break-glass kubeconfig leaked" --wait',
      'quorate cluster rotate-ca shop --reason "once a year" --grace 1d',
      'quorate cluster rotate-ca shop --reason "a worker was stolen" --replace-discovery-identity --dry-run',
      'quorate cluster rotate-ca shop --reason "an admin has left" --replace-signing-key',
    ],
    options: [
      REASON(),
      option('--grace <duration>', 'time to give clients the new CA before the switch (default: none)'),
      option(
        '--replace-discovery-identity',
        "also lock removed machines out of KubeSpan; interrupts pods' traffic between machines",
      ),
      option(
        '--replace-signing-key',
        'also end all service-account tokens; needs Talos 1.14, and takes over an hour',
      ),
      DRY_RUN(),
      ...CONFIRM(),
      option('--wait', 'wait for the operation to finish'),
      option(
        '--timeout <duration>',
        `how long to wait (default: ${WAIT_MINUTES}m, plus the grace period, plus 2h for a new signing key)`,
      ),
    ],
    run: () => load().rotateCa,
  });
}

const REPAIRS = [
  ['restart-kubelet', 'Restart the kubelet of a managed machine'],
  ['reboot', 'Reboot a managed machine'],
] as const;

export function declareOperatorActions(cluster: Command): void {
  const platform = group(cluster, 'platform', "Platform operators: repair a tenant's cluster");
  for (const [verb, about] of REPAIRS) {
    leaf(platform, {
      usage: `${verb} <cluster> <machine>`,
      about: `${about}, if safety checks allow it`,
      examples: [
        `quorate cluster platform ${verb} shop shop-cp-4k2 --tenant acme --reason "API is slow" --wait`,
      ],
      options: [REASON(), DRY_RUN(), ...WAIT()],
      asOperator: true,
      run: () => loadMachines().request(verb),
    });
  }
  leaf(platform, {
    usage: 'power-cycle <cluster> <machine>',
    about: 'Power-cycle a managed machine or start a stopped one, if safety checks allow it',
    examples: [
      'quorate cluster platform power-cycle shop shop-cp-4k2 --tenant acme --reason "it hangs" --wait',
      'quorate cluster platform power-cycle shop shop-cp-4k2 --tenant acme --reason "two hang" --override',
    ],
    options: [
      REASON(),
      option('--override', 'accept that the Kubernetes API may depend on the unreachable machine'),
      option('--confirm <name>', 'confirm an override with the cluster name instead of a prompt'),
      DRY_RUN(),
      ...WAIT(),
    ],
    asOperator: true,
    run: () => loadMachines().powerCycle,
  });
  leaf(platform, {
    usage: 'restore <cluster>',
    about: 'Restore the newest backup of a managed cluster that is down. Later changes are lost.',
    examples: ['quorate cluster platform restore shop --tenant acme --reason "two disks failed" --wait'],
    options: [REASON(), UNPROTECTED_RESTORE(), DRY_RUN(), ...CONFIRM(), ...WAIT()],
    asOperator: true,
    run: () => loadBackups().restoreNewest,
  });
  leaf(platform, {
    usage: 'defragment <cluster>',
    about: 'Defragment a managed etcd, one member at a time',
    examples: [
      'quorate cluster platform defragment shop --tenant acme --reason "many objects were deleted" --wait',
    ],
    options: [REASON(), DRY_RUN(), ...WAIT()],
    asOperator: true,
    run: () => load().defragment,
  });
  leaf(platform, {
    usage: 'override-window <cluster>',
    about: 'Start the planned maintenance now, even past a blocking disruption budget',
    examples: ['quorate cluster platform override-window shop --reason "CVE-2026-1234" --tenant acme'],
    options: [required('--reason <text>', 'reason, audited and shown to the tenant')],
    asOperator: true,
    run: () => loadMaintenance().maintenance('override'),
  });
  leaf(platform, {
    usage: 'terminate <cluster>',
    about: "Delete a suspended tenant's cluster with all its machines",
    examples: ['quorate cluster platform terminate shop --tenant acme --reason "the contract ended" --wait'],
    options: [
      required('--reason <text>', 'reason, visible to the tenant'),
      option('--force', 'also delete a cluster that is protected or paused'),
      ...DELETE(),
      ...WAIT(),
    ],
    asOperator: true,
    run: () => load().terminate,
  });
}
