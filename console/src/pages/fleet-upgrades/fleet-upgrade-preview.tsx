import { useDebouncedValue } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import type { Schemas } from '../../api/client';
import { type FleetUpgradeRequest, upgradePreviewQuery } from '../../api/fleet-upgrades';
import { Known } from '../../ui/known';
import { counted } from '../../ui/format';
import { Consequences } from '../../ui/forms/consequences';
import { useBlocking } from '../../ui/forms/use-blocking';
import { PlainTable, type PlainTableProps } from '../../ui/lists/plain-table';
import { Violations } from '../../ui/problem-notice';
import { Tag } from '../../ui/state';
import { Fold } from '../../ui/fold';

type Cluster = NonNullable<Schemas['Foreseen']['clusters']>[number];

const CELLS: PlainTableProps<Cluster>['cells'] = {
  Cluster: ({ name }) => name,
  Talos: ({ talosVersion }) => talosVersion,
  Kubernetes: ({ kubernetesVersion }) => kubernetesVersion,
  Upgrade: ({ minor }) => (minor ? <Tag tone="warn">minor</Tag> : 'patch'),
  Stage: ({ stage, skip }) => stage ?? ['Skipped', skip?.message].filter(Boolean).join(': '),
};

/** Takes the request as JSON, so that only a change of its content starts another preview. */
export function FleetUpgradePreview({ typed }: { typed: string }) {
  const [settled] = useDebouncedValue(typed, 400);
  const request = JSON.parse(settled) as FleetUpgradeRequest;
  const isComplete = (request.talosVersion ?? request.kubernetesVersion) !== undefined;
  const { data, error, refetch } = useQuery({ ...upgradePreviewQuery(request), enabled: isComplete });
  const isCurrent = isComplete && settled === typed;
  // No minor upgrade starts before its preview was shown.
  useBlocking((JSON.parse(typed) as FleetUpgradeRequest).patchOnly !== true && !(isCurrent && data));
  if (!isCurrent) {
    return null;
  }
  return (
    <Known of={{ data, error, refetch }} rows={2}>
      {({ consequences, clusters = [], warnings = [] }) => (
        <>
          <Violations violations={warnings} />
          <Consequences consequences={consequences} />
          <Fold title={`List ${counted(clusters.length, 'cluster')}`}>
            <PlainTable cells={CELLS} rows={clusters} idOf={({ name }) => name} />
          </Fold>
        </>
      )}
    </Known>
  );
}
