/** Lists target versions, explains blocked ones and previews the upgrade plan. */
import { Radio } from '@mantine/core';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { upgradePlanQuery, upgradesQuery, type UpgradeTarget } from '../../api/upgrades';
import { Command } from '../../ui/copy';
import { displayLabel } from '../../ui/format';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Loading, Section } from '../../ui/page';
import { ProblemNotice, Violations } from '../../ui/problem-notice';
import { Glyph } from '../../ui/state';
import { useUrlState } from '../../ui/use-url-state';
import { useCluster } from '../clusters/cluster-context';
import { UndoNotice } from '../templates/undo-notice';
import { UpgradeWarning } from './upgrade-warning';
import classes from '../clusters/cluster.module.css';
import upgrade from './upgrade.module.css';
import { formatViolation, UPGRADE_ACTION_LABELS } from '../../../../src/domain/shared/display-labels';

export function UpgradeChoice({ isUnderWay }: { isUnderWay: boolean }) {
  const context = useCluster();
  const { data, error, refetch } = useQuery(upgradesQuery(context));
  const [{ talos, kubernetes }, choose] = useUrlState(['talos', 'kubernetes'] as const);
  if (data === undefined) {
    return error === null ? <Loading /> : <ProblemNotice error={error} retry={refetch} />;
  }
  const request: UpgradeTarget = {
    ...(talos !== undefined && { talosVersion: talos }),
    ...(kubernetes !== undefined && { kubernetesVersion: kubernetes }),
  };
  return (
    <>
      <div className={upgrade.paths}>
        <Path
          name="Talos"
          path={data.talos}
          chosen={talos}
          isUnderWay={isUnderWay}
          isPaired={kubernetes !== undefined}
          choose={(version) => choose({ talos: version })}
        />
        <Path
          name="Kubernetes"
          path={data.kubernetes}
          chosen={kubernetes}
          isUnderWay={isUnderWay}
          isPaired={talos !== undefined}
          choose={(version) => choose({ kubernetes: version })}
        />
      </div>
      {Object.keys(request).length > 0 && (
        <Plan request={request} done={() => choose({ talos: undefined, kubernetes: undefined })} />
      )}
    </>
  );
}

function Path({
  name,
  path: { current, targets },
  chosen = '',
  isUnderWay,
  isPaired,
  choose,
}: {
  name: string;
  path: Schemas['ClusterUpgrades']['talos'];
  chosen: string | undefined;
  /** Some machines may not have the current version yet. */
  isUnderWay: boolean;
  /** The other component also has a target selected, so the plan decides compatibility. */
  isPaired: boolean;
  choose: (version: string | undefined) => void;
}) {
  return (
    <Section title={name}>
      <Radio.Group
        value={chosen}
        onChange={(version) => choose(version || undefined)}
        aria-label={`${name} version`}
      >
        <div className={upgrade.target}>
          <Radio value="" label={`${current} (${isUnderWay ? 'target' : 'current'})`} />
        </div>
        {targets.map(({ version, allowed, reason, remedy, warnings }) => (
          <div key={version} className={upgrade.target}>
            <Radio value={version} label={version} disabled={!allowed && !isPaired} />
            {reason !== undefined && !isPaired && (
              <p className="q-dim">{formatViolation({ reason, remedy: remedy ?? '' })}</p>
            )}
            {warnings.map((warning) => (
              <p key={warning.code} className={upgrade.warning}>
                <Glyph tone="warn" /> {warning.reason}
              </p>
            ))}
          </div>
        ))}
      </Radio.Group>
      {targets.length === 0 && (
        <p className={`${classes.summary ?? ''} q-dim`}>No newer version is available.</p>
      )}
    </Section>
  );
}

function Plan({ request, done }: { request: UpgradeTarget; done: () => void }) {
  const { tenant, cluster, found } = useCluster();
  const refused = useRefusals(tenant);
  const plan = useQuery({
    ...upgradePlanQuery({ tenant, cluster }, request),
    placeholderData: keepPreviousData,
  });
  const start = () =>
    api
      .POST('/api/v1/tenants/{tenant}/clusters/{cluster}/upgrade:start', {
        params: { path: { tenant, cluster } },
        body: request,
      })
      .then(done);
  if (plan.data === undefined) {
    return plan.error === null ? <Loading /> : <ProblemNotice error={plan.error} retry={plan.refetch} />;
  }
  const { allowed, violations, warnings, checks, machines, consequences } = plan.data;
  const flags = Object.entries({ talos: request.talosVersion, kubernetes: request.kubernetesVersion })
    .filter(([, version]) => version !== undefined)
    .map(([name, version]) => `--${name} ${version ?? ''}`);
  return (
    <Section title="Upgrade plan">
      <ul className={classes.list}>
        {consequences.map(({ what, destructive }) => (
          <li key={what}>
            <Glyph tone={destructive ? 'bad' : 'idle'} />
            <span>{what}</span>
          </li>
        ))}
        {checks.map(({ name, status, message }) => (
          <li key={name}>
            <Glyph tone={status === 'passed' ? 'ok' : 'warn'} />
            <span>
              {displayLabel(name)} <span className="q-dim">{message}</span>
            </span>
            <span className="q-dim">{status === 'waits' ? 'waiting' : status}</span>
          </li>
        ))}
      </ul>
      <div className={upgrade.end}>
        <Violations violations={[...violations, ...warnings]} />
        {machines.length > 0 && (
          <p>
            <span className="q-dim">Upgrade order (the etcd leader goes last in the control plane): </span>
            {machines.map(({ name, action }) => `${name} ${UPGRADE_ACTION_LABELS[action]}`).join(', ')}
          </p>
        )}
        <Command>{`quorate cluster upgrade ${cluster} ${flags.join(' ')}`}</Command>
        <ConfirmButton
          text="Start upgrade…"
          // Placeholder data is the plan for the previous selection.
          refused={
            refused('cluster', 'start-upgrade') ??
            (plan.isPlaceholderData ? 'The plan is loading' : allowed ? undefined : violations[0]?.reason)
          }
          title={`Upgrade ${cluster}`}
          label="Upgrade"
          act={start}
        >
          <UpgradeWarning managed={found.managed} consequences={consequences} />
          <UndoNotice />
        </ConfirmButton>
      </div>
    </Section>
  );
}
