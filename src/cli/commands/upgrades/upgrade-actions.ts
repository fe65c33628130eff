import type { UpgradePlan, Violation } from '../../api/api-types';
import { CliError, usageError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { plain } from '../../output/plain-text';
import { printText } from '../../output/print-result';
import { section } from '../clusters/cluster-texts';
import { finishOperation, finishUnchanged } from '../operations/finish-operation';
import { durationFlag, type Session } from '../session';
import { warn } from '../templates/template-views';
import type { Input } from '../../api/routes';
import { askConsent, needsAnswer, type ConsentFlags } from '../templates/ask-consent';
import { consentLines } from '../templates/preview-text';
import type { ChangeFlags } from '../templates/run-change';
import { formatViolation, UPGRADE_ACTION_LABELS } from '../../../domain/shared/display-labels';
import { inFlagTerms, versionInputs } from '../templates/in-flag-terms';

export interface VersionFlags {
  readonly talos?: string;
  readonly kubernetes?: string;
  readonly allowUnprotected?: boolean;
}

const toRequest = ({
  talos,
  kubernetes,
  allowUnprotected = false,
}: VersionFlags): Input<'post', 'clusters/{cluster}/upgrade:plan'>['body'] & object => ({
  talosVersion: talos,
  kubernetesVersion: kubernetes,
  allowUnprotected,
});

const readPlan = (api: Session['api'], cluster: string, flags: VersionFlags): Promise<UpgradePlan> =>
  inFlagTerms(
    versionInputs(flags),
    api.post('clusters/{cluster}/upgrade:plan', { cluster, body: toRequest(flags) }),
  );

async function planUpgrade(session: Session, name: string, flags: VersionFlags): Promise<void> {
  const plan = await readPlan(session.api, name, flags);
  if (plan.allowed && plan.operations.length === 0) {
    warn(session.terminal, plan.warnings);
  }
  // The text is built for every format, so that a plan without `effects` fails.
  const text = planText(plan);
  await printText(session, plan, `cluster/${plan.cluster}`, () => text);
  if (!plan.allowed) {
    throw new CliError(plan.refusal?.message ?? `the upgrade of ${name} would be refused`, {
      exitCode: EXIT.conflict,
      next: `quorate cluster upgrades ${name}`,
    });
  }
}

/** Shows the plan and asks on a terminal, if the upgrade needs consent. Returns the value of `accept`. */
async function confirmUpgrade(
  { terminal, api }: Session,
  cluster: string,
  flags: VersionFlags & ConsentFlags,
): Promise<string | undefined> {
  const plan = await readPlan(api, cluster, flags);
  const isAsked = plan.allowed && needsAnswer(terminal, plan.effects, flags);
  if (isAsked) {
    terminal.err(planText(plan));
  }
  return askConsent(terminal, plan.effects, flags, isAsked);
}

export async function upgrade(
  session: Session,
  name: string,
  flags: VersionFlags & ChangeFlags,
): Promise<void> {
  if (flags.talos === undefined && flags.kubernetes === undefined) {
    throw usageError('specify --talos, --kubernetes or both', `quorate cluster upgrades ${name}`);
  }
  durationFlag('--timeout', flags.timeout);
  if (flags.dryRun === true) {
    return planUpgrade(session, name, flags);
  }
  const query = { accept: await confirmUpgrade(session, name, flags) };
  const { warnings, ...operation } = await inFlagTerms(
    versionInputs(flags),
    session.api.post('clusters/{cluster}/upgrade:start', { cluster: name, query, body: toRequest(flags) }),
  );
  warn(session.terminal, warnings);
  const finish = operation.unchanged ? finishUnchanged : finishOperation;
  return finish(session, operation, flags);
}

const SIGNS = { passed: 'ok     ', waits: 'waiting', warning: 'warning' } as const;

const findingLine = (violation: Violation): string =>
  `${violation.field === undefined ? '' : `${violation.field}: `}${formatViolation(violation)}`;

function planText(plan: UpgradePlan): string {
  const { cluster, allowed, operations, violations, warnings, checks, consequences, machines } = plan;
  if (allowed && operations.length === 0) {
    const isHalted = warnings.some(({ code }) => code === 'CHANGE_HALTED');
    return `${plain(cluster)}: ${isHalted ? 'nothing to change, and a halted change stays halted' : 'already on these versions'}\n`;
  }
  const order = machines.map(({ name, action }) => `${name}, ${UPGRADE_ACTION_LABELS[action]}`);
  const lines = [
    `${cluster}: ${allowed ? 'allowed' : 'refused'}`,
    ...section('Errors', violations.map(findingLine)),
    ...section('Warnings', warnings.map(findingLine)),
  ];
  const rollout = [
    ...section(
      'Preflight checks',
      checks.map((check) => `${SIGNS[check.status]} ${check.name}: ${check.message}`),
    ),
    ...section(
      'Impact',
      consequences.map((one, index) => `${index + 1}. ${one.what}`),
    ),
    ...section('Rollout order', order),
    ...consentLines(plan.effects),
  ];
  return `${[...lines, ...(allowed ? rollout : [])].map(plain).join('\n')}\n`;
}
