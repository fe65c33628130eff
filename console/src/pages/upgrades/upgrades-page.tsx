import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { rowsSoFar } from '../../api/paging';
import { operationsQuery } from '../../api/cluster';
import { upgradeRunQuery } from '../../api/upgrades';
import { ReadState } from '../../ui/known';
import { Notice } from '../../ui/notice';
import { Section } from '../../ui/page';
import { State, type Tone } from '../../ui/state';
import { Age, TimedText } from '../../ui/time';
import { useCluster } from '../clusters/cluster-context';
import { TenantAdvice } from '../clusters/tenant-advice';
import { Maintenance } from '../maintenance/maintenance';
import { Rollout } from './rollout';
import { isUpgrade, titleOfRun } from './run-title';
import { HoldUpgrade, UpgradeActions, type Hold } from './upgrade-actions';
import { UpgradeChoice } from './upgrade-choice';
import classes from '../clusters/cluster.module.css';

const TONES: Readonly<Record<string, Tone>> = {
  Idle: 'ok',
  Running: 'busy',
  Paused: 'warn',
  Aborted: 'warn',
  Halted: 'bad',
};

export function UpgradesPage() {
  const context = useCluster();
  const [asked, ask] = useState<Hold>();
  const run = useQuery(upgradeRunQuery(context));
  const operations = useQuery(operationsQuery(context.tenant, { cluster: context.cluster }));
  const running = rowsSoFar(operations.data).filter(
    ({ kind, finishedAt }) => kind.startsWith('upgrade') && finishedAt === null,
  );
  if (run.data === undefined) {
    return <ReadState of={run} />;
  }
  const { state, changes, hold, conditions } = run.data;
  const openWork = conditions
    .filter(({ status }) => status !== 'True')
    // The notice and the list of machines already show a paused or aborted upgrade.
    .filter(({ reason }) => hold === null || !['Paused', 'Aborted'].includes(reason))
    .map(({ reason, message }) => (reason === 'NotReconciled' ? 'Applying your request…' : message));
  return (
    <>
      <TenantAdvice tab="upgrades" />
      {state !== 'Idle' && (
        <Section title={titleOfRun(changes)} aside={<State state={state} tone={TONES[state] ?? 'idle'} />}>
          <div className={classes.summary}>
            {hold !== null && (
              <Notice tone="warn">
                <strong>{hold.reason}</strong>
                <p className="q-dim">
                  {hold.by}, <Age at={hold.at} ago />
                </p>
              </Notice>
            )}
            {[...new Set(openWork)].map((text) => (
              <p key={text}>
                <TimedText text={text} />
              </p>
            ))}
            <UpgradeActions isPaused={state === 'Paused'} isRunning={running[0] !== undefined} ask={ask} />
          </div>
          {isUpgrade(changes) && <Rollout />}
        </Section>
      )}
      <UpgradeChoice isUnderWay={isUpgrade(changes)} />
      <Maintenance />
      {asked !== undefined && (
        <HoldUpgrade verb={asked} isOver={state === 'Idle'} close={() => ask(undefined)} />
      )}
    </>
  );
}
