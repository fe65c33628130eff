/** Previews the upgrade to the chosen versions, and starts it. */
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { consentTo } from '../../api/templates';
import { upgradePlanQuery, type UpgradeTarget } from '../../api/upgrades';
import { ReadState } from '../../ui/known';
import { Command } from '../../ui/copy';
import { Fold } from '../../ui/fold';
import { counted, displayLabel } from '../../ui/format';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Consequences } from '../../ui/forms/consequences';
import { Notice } from '../../ui/notice';
import { Section } from '../../ui/page';
import { Violations } from '../../ui/problem-notice';
import { Glyph } from '../../ui/state';
import { TimedText } from '../../ui/time';
import { useCluster } from '../clusters/cluster-context';
import { UndoNotice } from '../templates/undo-notice';
import { UpgradeWarning } from './upgrade-warning';
import upgrade from './upgrade.module.css';
import { UPGRADE_ACTION_LABELS } from '../../../../src/domain/shared/display-labels';

interface PlanProps {
  readonly request: UpgradeTarget;
  /** The request only returns to the Talos release that the machines run. */
  readonly isReturn: boolean;
  readonly done: () => void;
}

export function UpgradePlan({ request, isReturn, done }: PlanProps) {
  const { tenant, cluster, found } = useCluster();
  const refused = useRefusals(tenant);
  const plan = useQuery({
    ...upgradePlanQuery({ tenant, cluster }, request),
    placeholderData: keepPreviousData,
  });
  if (plan.data === undefined) {
    return <ReadState of={plan} />;
  }
  const { refusal, violations, warnings, checks, machines, consequences, effects } = plan.data;
  const start = () =>
    api
      .POST('/api/v1/tenants/{tenant}/clusters/{cluster}/upgrade:start', {
        params: { path: { tenant, cluster }, query: consentTo({ effects }) },
        body: request,
      })
      .then(done);
  const passed = checks.filter(({ status }) => status === 'passed');
  const flags = Object.entries({ talos: request.talosVersion, kubernetes: request.kubernetesVersion })
    .filter(([, version]) => version !== undefined)
    .map(([name, version]) => `--${name} ${version ?? ''}`);
  const button = (
    <ConfirmButton
      text={isReturn ? 'Give up upgrade…' : 'Start upgrade…'}
      look="primary"
      refused={refused('cluster', 'start-upgrade') ?? whyNotStart(plan.data, plan.isPlaceholderData)}
      title={isReturn ? `Give up the upgrade of ${cluster}` : `Upgrade ${cluster}`}
      label={isReturn ? 'Give up' : 'Upgrade'}
      act={start}
    >
      {isReturn ? (
        <Consequences consequences={consequences} />
      ) : (
        <UpgradeWarning managed={found.managed} consequences={consequences} />
      )}
      <Violations violations={warnings} />
      <UndoNotice />
    </ConfirmButton>
  );
  if (refusal !== null) {
    return (
      <Section title="Upgrade plan" aside={button} framed={false}>
        <Notice tone="bad">
          {violations.length > 0 ? <Violations violations={violations} /> : refusal.message}
        </Notice>
      </Section>
    );
  }
  return (
    <Section title="Upgrade plan" aside={button}>
      <div className={upgrade.plan}>
        <Violations violations={warnings} />
        <Consequences consequences={consequences}>
          {checks
            .filter((check) => !passed.includes(check))
            .map((check) => (
              <OpenCheck key={check.name} {...check} />
            ))}
        </Consequences>
        <Fold title="Details" note={isReturn ? undefined : `${counted(passed.length, 'check')} passed`}>
          <Consequences consequences={[]}>
            {passed.map(({ name }) => (
              <li key={name}>
                <Glyph tone="ok" /> {displayLabel(name)}
              </li>
            ))}
          </Consequences>
          {machines.length > 0 && (
            <p>
              <span className="q-dim">Upgrade order (the etcd leader goes last in the control plane): </span>
              {machines.map(({ name, action }) => `${name} ${UPGRADE_ACTION_LABELS[action]}`).join(', ')}
            </p>
          )}
          <Command>{`quorate cluster upgrade ${cluster} ${flags.join(' ')}`}</Command>
        </Fold>
      </div>
    </Section>
  );
}

/** Placeholder data is the plan for the previous selection. */
function whyNotStart({ allowed }: Schemas['UpgradePlan'], isPlaceholder: boolean): string | undefined {
  if (isPlaceholder) {
    return 'The plan is loading';
  }
  return allowed ? undefined : 'The plan says why this upgrade is refused';
}

const OpenCheck = ({ name, status, message }: Schemas['UpgradePlan']['checks'][number]) => (
  <li>
    <Glyph tone="warn" />{' '}
    <span>
      {status === 'waits' ? 'Waits for the check' : 'Warning of the check'} “{displayLabel(name)}”:{' '}
      <TimedText text={message} />
    </span>
  </li>
);
