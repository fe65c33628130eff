/** Where the cluster may go, why not elsewhere, and what it would mean, before anything begins. */
import { Radio } from '@mantine/core';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useAct } from '../../api/act';
import { answer, api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { upgradePlanQuery, upgradesQuery, type Wish } from '../../api/upgrades';
import { ActionButton } from '../../ui/action-button';
import { Command } from '../../ui/copy';
import { Loading, Section } from '../../ui/page';
import { ProblemNotice, Violations } from '../../ui/problem-notice';
import { Glyph } from '../../ui/state';
import { useUrlState } from '../../ui/use-url-state';
import { spaced } from '../../ui/words';
import { useCluster } from './cluster-context';
import classes from './cluster.module.css';
import upgrade from './upgrade.module.css';

export function UpgradeChoice({ isUnderWay }: { isUnderWay: boolean }) {
  const context = useCluster();
  const { data, error, refetch } = useQuery(upgradesQuery(context));
  const [{ talos, kubernetes }, choose] = useUrlState(['talos', 'kubernetes'] as const);
  if (data === undefined) {
    return error === null ? <Loading /> : <ProblemNotice error={error} retry={refetch} />;
  }
  const wish: Wish = {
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
      {Object.keys(wish).length > 0 && (
        <Plan wish={wish} done={() => choose({ talos: undefined, kubernetes: undefined })} />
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
  /** Another version of the other one is chosen as well: whether the two fit is in the plan, and not in this list. */
  isPaired: boolean;
  choose: (version: string | undefined) => void;
}) {
  return (
    <Section title={name}>
      <Radio.Group
        value={chosen}
        onChange={(version) => choose(version || undefined)}
        aria-label={`Version of ${name}`}
      >
        <div className={upgrade.target}>
          <Radio value="" label={`${current} – ${isUnderWay ? 'as asked for' : 'as it is'}`} />
        </div>
        {targets.map(({ version, allowed, reason, remedy, warnings }) => (
          <div key={version} className={upgrade.target}>
            <Radio value={version} label={version} disabled={!allowed && !isPaired} />
            {reason !== undefined && !isPaired && (
              <p className="q-dim">
                {reason} {remedy}
              </p>
            )}
            {warnings.map((warning) => (
              <p key={warning.code} className={upgrade.warning}>
                <Glyph tone="warn" /> {warning.reason}
              </p>
            ))}
          </div>
        ))}
      </Radio.Group>
      {targets.length === 0 && <p className={`${classes.summary ?? ''} q-dim`}>There is nothing newer.</p>}
    </Section>
  );
}

function Plan({ wish, done }: { wish: Wish; done: () => void }) {
  const { tenant, cluster } = useCluster();
  const refused = useRefusals(tenant);
  const plan = useQuery({
    ...upgradePlanQuery({ tenant, cluster }, wish),
    placeholderData: keepPreviousData,
  });
  const start = useAct(tenant, () =>
    answer(
      api.POST('/api/v1/tenants/{tenant}/clusters/{cluster}/upgrade:start', {
        params: { path: { tenant, cluster } },
        body: wish,
      }),
    ),
  );
  if (plan.data === undefined) {
    return plan.error === null ? <Loading /> : <ProblemNotice error={plan.error} retry={plan.refetch} />;
  }
  const { allowed, violations, warnings, checks, machines, consequences } = plan.data;
  const flags = Object.entries({ talos: wish.talosVersion, kubernetes: wish.kubernetesVersion })
    .filter(([, version]) => version !== undefined)
    .map(([name, version]) => `--${name} ${version ?? ''}`);
  return (
    <Section title="What it means">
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
              {spaced(name)} <span className="q-dim">{message}</span>
            </span>
            <span className="q-dim">{status === 'waits' ? 'is waited for' : status}</span>
          </li>
        ))}
      </ul>
      <div className={upgrade.end}>
        <Violations violations={[...violations, ...warnings]} />
        {machines.length > 0 && (
          <p>
            <span className="q-dim">
              In this order, but whichever control-plane machine leads etcd goes last of them:{' '}
            </span>
            {machines.map(({ name }) => name).join(', ')}
          </p>
        )}
        <Command>{`quorate cluster start-upgrade ${cluster} ${flags.join(' ')}`}</Command>
        {start.error !== null && <ProblemNotice error={start.error} />}
        <ActionButton
          refused={refused('cluster', 'start-upgrade') ?? (allowed ? undefined : violations[0]?.reason)}
          // Until then, what stands above is of the versions that were chosen before.
          loading={start.isPending || plan.isPlaceholderData}
          onClick={() => start.mutate(undefined, { onSuccess: done })}
        >
          Start the upgrade
        </ActionButton>
      </div>
    </Section>
  );
}
