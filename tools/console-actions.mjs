// Writes docs/reference/console-actions.md: what the console changes, by which operation, and the command that does the
// same. With --check, only says whether it is current. Fails when the console can do what no command can.
import fs from 'node:fs';
import path from 'node:path';
import ts from 'typescript';

const root = path.resolve(import.meta.dirname, '..');
const target = path.join(root, 'docs/reference/console-actions.md');
const read = (name) => fs.readFileSync(path.join(root, name), 'utf8');

/** By operationId. */
const COMMANDS = {
  abortFleetUpgrade: 'fleet upgrade abort',
  abortUpgrade: 'cluster rollout abort',
  acceptInvitation: 'invitation accept',
  addWorkerPool: 'cluster pool add',
  closeFailureDomain: 'provider close',
  reopenFailureDomain: 'provider reopen',
  createInvitation: 'invitation create',
  createOfferedClass: 'offered-class create',
  createProvider: 'provider create',
  drainProvider: 'provider drain',
  declareProviderLost: 'provider declare-lost',
  withdrawProviderLoss: 'provider withdraw-loss',
  deleteProvider: 'provider delete',
  deleteTenantProvider: 'provider delete',
  moveControlPlane: 'fleet move',
  pointProviderAlias: 'provider alias',
  deleteOfferedClass: 'offered-class delete',
  deleteTenant: 'tenant delete',
  inspectInvitation: 'invitation accept',
  removeWorkerPool: 'cluster pool remove',
  resumeTenant: 'tenant resume',
  revokeAccess: 'access revoke',
  revokeAllAccess: 'access revoke',
  revokeInvitation: 'invitation revoke',
  setProviderIsolation: 'provider set-isolation',
  revokeProviderAgent: 'provider revoke-agent',
  scaleCluster: 'cluster pool scale',
  setOfferedClassQuota: 'offered-class set-quota',
  terminateCluster: 'cluster platform terminate',
  suspendTenant: 'tenant suspend',
  advanceClusterCheck: 'cluster check',
  backUpCluster: 'backup create',
  createBackupDownload: 'backup download',
  prepareExport: 'cluster export',
  exportBackup: 'cluster export',
  setExportPolicy: 'tenant export-policy',
  createJoinToken: 'provider token',
  revokeJoinToken: 'provider revoke-token',
  createKubeconfig: 'cluster kubeconfig',
  createMachineClass: 'machine-class create',
  createMachineJoinToken: 'machine join',
  revokeMachineJoinToken: 'machine revoke-token',
  labelMachine: 'machine label',
  removeMachine: 'machine remove',
  createRoleBinding: 'member add',
  createTenant: 'tenant create',
  createToken: 'token create',
  defragmentEtcd: 'cluster platform defragment',
  deleteBackupBucket: 'backup bucket remove',
  deleteCluster: 'cluster delete',
  deleteClusterCheck: 'cluster check',
  deleteMachineClass: 'machine-class delete',
  deleteRoleBinding: 'member remove',
  deleteToken: 'token revoke',
  elevateSupportSession: 'support elevate',
  endSupportSession: 'support end',
  forceEndMachine: 'cluster machine force-delete',
  freezePlatform: 'platform freeze',
  giveSupportConsent: 'support allow',
  keepMachine: 'cluster machine protect',
  lockMachine: 'cluster machine lock',
  openSupportSession: 'support open',
  pauseCluster: 'cluster pause',
  pauseFleetUpgrade: 'fleet upgrade pause',
  pauseUpgrade: 'cluster rollout pause',
  planUpgrade: 'cluster upgrade',
  previewTemplate: 'template diff',
  extendCluster: 'cluster extend',
  protectCluster: 'cluster protect',
  unprotectCluster: 'cluster unprotect',
  putBackupBucket: 'backup bucket set',
  putInstallationVersionPolicy: 'release policy',
  updateQuota: 'tenant quota',
  updateQuotaDefaults: 'tenant quota-defaults',
  updateRoleBinding: 'member set-role',
  updateTenant: 'tenant update',
  updateToken: 'token set-role',
  powerCycleMachine: 'cluster platform power-cycle',
  rebootMachine: 'cluster platform reboot',
  restartKubelet: 'cluster platform restart-kubelet',
  putSize: 'size set',
  setStandbyPool: 'platform standby set',
  postponeMaintenance: 'cluster window postpone',
  releaseMaintenance: 'cluster window release',
  startMaintenance: 'cluster window start',
  putKubernetesRelease: 'release add-kubernetes',
  restoreSize: 'size restore',
  retireSize: 'size retire',
  remediateMachine: 'cluster machine replace',
  cancelRestore: 'backup cancel-restore',
  restoreCluster: 'backup restore',
  restoreRelease: 'release restore',
  resumeCluster: 'cluster resume',
  resumeUpgrade: 'cluster rollout resume',
  retryUpgrade: 'cluster rollout retry',
  resumeFleetUpgrade: 'fleet upgrade resume',
  rotateCa: 'cluster rotate-ca',
  startClusterCheck: 'cluster check',
  startConversion: 'fleet convert',
  startFleetUpgrade: 'fleet upgrade start',
  releaseRemediationBreakers: 'platform release-breakers',
  startUpgrade: 'cluster upgrade',
  syncTemplate: 'template sync',
  unfreezePlatform: 'platform unfreeze',
  unkeepMachine: 'cluster machine unprotect',
  unlockMachine: 'cluster machine unlock',
  createWebhook: 'webhook create',
  updateWebhook: 'webhook update',
  deleteWebhook: 'webhook delete',
  testWebhook: 'webhook test',
  withdrawRelease: 'release withdraw',
  withdrawSupportConsent: 'support disallow',
};

/** Lists the typed client's non-GET calls, such as "POST /api/v1/tenants". Paths are composed, so it reads their types. */
function writingCalls() {
  const { config } = ts.readConfigFile(path.join(root, 'console/tsconfig.json'), ts.sys.readFile);
  const { fileNames, options } = ts.parseJsonConfigFileContent(config, ts.sys, path.join(root, 'console'));
  const program = ts.createProgram(fileNames, options);
  const checker = program.getTypeChecker();
  const calls = new Set();
  const visit = (node) => {
    if (ts.isCallExpression(node) && ts.isPropertyAccessExpression(node.expression)) {
      const method = node.expression.name.text;
      if (['POST', 'PUT', 'PATCH', 'DELETE'].includes(method)) {
        const [parameter] = checker.getResolvedSignature(node).parameters;
        const type = checker.getTypeOfSymbolAtLocation(parameter, node);
        for (const { value } of type.isUnion() ? type.types : [type]) calls.add(`${method} ${value}`);
      }
    }
    ts.forEachChild(node, visit);
  };
  program
    .getSourceFiles()
    .filter(({ fileName, isDeclarationFile }) => fileName.includes('/console/src/') && !isDeclarationFile)
    .forEach(visit);
  return calls;
}

const { paths } = JSON.parse(read('docs/reference/openapi.json'));
const commands = new Set(
  [...read('docs/reference/cli.md').matchAll(/^## quorate (.+)$/gm)].map(([, name]) => name),
);
const faults = [];
const rows = [...writingCalls()].sort().map((call) => {
  const [method, route] = call.split(' ');
  const operation = paths[route]?.[method.toLowerCase()];
  if (operation === undefined) {
    faults.push(`the console calls ${call}, which docs/reference/openapi.json does not have`);
    return '';
  }
  const { operationId, summary } = operation;
  const command = COMMANDS[operationId];
  if (command === undefined)
    faults.push(`console action ${operationId} has no CLI command: add it to tools/console-actions.mjs`);
  else if (!commands.has(command)) faults.push(`unknown command: quorate ${command}`);
  return `| ${summary} | \`${method} ${route.replace('/api/v1', '')}\` | \`quorate ${command}\` |`;
});

const text = `# Console actions and their API and CLI equivalents

<!-- Written by tools/console-actions.mjs from the calls in console/src: do not edit. -->

Paths begin with \`/api/v1\`; [the API](../how-to/api.md) and [the command line](cli.md) say how to call them.

| Action | API | Command |
| --- | --- | --- |
${rows.join('\n')}
`;

if (process.argv.includes('--check')) {
  if (!fs.existsSync(target) || fs.readFileSync(target, 'utf8') !== text)
    faults.push('docs/reference/console-actions.md is out of date: run npm run generate');
} else {
  fs.writeFileSync(target, text);
}
for (const fault of faults) console.error(fault);
process.exit(faults.length === 0 ? 0 : 1);
