/** The reconciler's status and the conditions. The tenant of a managed control plane rarely needs them. */
import { Button } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { explainQuery, machinesQuery } from '../../api/cluster';
import { rowsSoFar } from '../../api/paging';
import { isIncident } from '../../api/verdict';
import { Section } from '../../ui/page';
import { isFirstBackupDue } from '../backups/last-backup';
import { useCluster } from './cluster-context';
import { Conditions, isFailing, repeatsStep } from './conditions';
import { Explanation, LostWrites } from './explanation';
import classes from './cluster.module.css';

/** The verdict sums these up, and ignores a failure of theirs that lasts only seconds. */
const JUDGED: readonly string[] = [
  'Ready',
  'Available',
  'EtcdHealthy',
  'APIServerAvailable',
  'ControlPlaneReady',
];

export function Diagnostics({ isChanging }: { isChanging: boolean }) {
  const { found } = useCluster();
  const [isOpen, setOpen] = useState(false);
  const isShown = isOpen || !found.managed;
  const isFolded = isIncident(found.verdict) && !isOpen;
  const isCreating = found.verdict.reason === 'Creating';
  // The verdict does not cover every problem, such as a rejected manifest.
  const problems = found.conditions.filter(
    (one) =>
      isFailing(one) &&
      !isFirstBackupDue(one) &&
      !JUDGED.includes(one.type) &&
      !(isCreating && repeatsStep(one)),
  );
  return (
    <>
      {(isShown || (problems.length > 0 && !isFolded)) && (
        <Conditions
          conditions={isShown ? found.conditions : problems}
          isFolded={isFolded}
          isCreating={isCreating}
          isChanging={isChanging}
        />
      )}
      {isShown ? <Status /> : <LatestRestore />}
      {found.managed && (
        <div>
          <Button variant="subtle" size="xs" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {isOpen ? 'Hide diagnostics' : 'Show diagnostics'}
          </Button>
        </div>
      )}
    </>
  );
}

function Status() {
  const { tenant, cluster } = useCluster();
  const { data } = useQuery(explainQuery({ tenant, cluster }));
  const machines = rowsSoFar(useQuery(machinesQuery({ tenant, cluster })).data);
  return data && <Explanation explain={data} notYours={machines.filter(({ managed }) => managed)} />;
}

/** Lost writes concern the tenant, so they are not folded away with the diagnostics. */
function LatestRestore() {
  const { tenant, cluster } = useCluster();
  const lostWrites = useQuery(explainQuery({ tenant, cluster })).data?.lostWrites;
  return (
    lostWrites && (
      <Section title="Latest restore">
        <ul className={classes.list}>
          <LostWrites {...lostWrites} />
        </ul>
      </Section>
    )
  );
}
