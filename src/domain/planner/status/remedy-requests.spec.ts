import { ANY_MACHINE, KUBECTL_COMMANDS, readTenantCommand, TENANT_COMMANDS } from './advised-commands';
import { remedyRequests } from './remedy-requests';

const { retry, unprotect, unlock, kernelLog, explain, forceDelete } = TENANT_COMMANDS;

test.each(Object.entries(TENANT_COMMANDS))('the command %s is read as itself', (name, build) => {
  expect(readTenantCommand(build('shop', '1.13.9'))?.name).toBe(name);
});

test.each([
  ['tenant', 'ConfigRolledBack', retry('shop'), ['edit-template', 'retry']],
  ['tenant', 'RolledBack', retry('shop'), ['choose-version', 'retry']],
  ['platform', 'ConfigRolledBack', retry('shop'), ['retry']],
  ['tenant', 'Kept', unprotect('shop', 'worker-1'), ['unprotect worker-1']],
  ['tenant', 'Drain', forceDelete('shop', 'worker-1'), ['force-delete worker-1']],
  ['tenant', 'Locked', unlock('shop', ANY_MACHINE), ['unlock']],
  ['tenant', 'Boot', kernelLog('an-id'), ['read-kernel-log an-id']],
  ['tenant', 'Addon', explain('shop'), []],
  ['tenant', 'Node', KUBECTL_COMMANDS.listWebhooks(), []],
  ['platform', 'Boot', undefined, []],
] as const)('advice for the %s on %s with the command %s offers %j', (actor, waitsFor, command, offered) => {
  const requests = remedyRequests({ actor, waitsFor, ...(command && { command }) });
  expect(requests.map(({ kind, machine }) => (machine === null ? kind : `${kind} ${machine}`))).toEqual(
    offered,
  );
});
