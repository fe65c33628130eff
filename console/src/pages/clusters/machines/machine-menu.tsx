/** A tenant's actions on one machine, as a menu and as single buttons. */
import { ActionIcon, Menu } from '@mantine/core';
import { type ReactNode, useState } from 'react';
import { api, unwrap } from '../../../api/client';
import type { ClusterMachine } from '../../../api/cluster';
import { useAction } from '../../../api/mutation';
import { ActionButton, ActionItem, refusalOf } from '../../../ui/forms/action-button';
import { ConfirmDialog } from '../../../ui/forms/confirm-dialog';
import { DRY_RUN, DryRun } from '../../../ui/forms/dry-run';
import { IconDots } from '../../../ui/icons';
import { useCluster } from '../cluster-context';

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}/machines/{machine}';

const ACTS = {
  lock: {
    label: 'Lock',
    title: 'Lock',
    text: 'The machine is excluded from config changes, upgrades and replacement until you unlock it.',
  },
  unlock: { label: 'Unlock' },
  keep: {
    label: 'Protect from replacement…',
    title: 'Protect',
    text: 'The machine is not repaired or replaced until you unprotect it, even if it is unhealthy.',
  },
  unkeep: { label: 'Unprotect' },
  remediate: {
    label: 'Replace now…',
    title: 'Replace',
    text: 'The machine is replaced, wiped and released. The replacement waits until it is safe for etcd quorum. To keep a worker after all, lock it before its wipe.',
  },
} as const;
export type Act = keyof typeof ACTS;

/** `begin` opens the action's dialog, or sends it at once if it has none. */
function useMachineActs(machine: string): { begin: (action: Act) => void; dialog: ReactNode } {
  const { tenant, cluster } = useCluster();
  const [asked, setAsked] = useState<Exclude<Act, 'unlock' | 'unkeep'>>();
  const params = { path: { tenant, cluster, machine } };
  const dryRun = { params: { ...params, query: DRY_RUN.query }, body: DRY_RUN.body };
  const { mutate } = useAction((action: 'unlock' | 'unkeep') => api.POST(`${PATH}:${action}`, { params }));
  return {
    begin: (action) => (action === 'unlock' || action === 'unkeep' ? mutate(action) : setAsked(action)),
    dialog: asked !== undefined && (
      <ConfirmDialog
        title={`${ACTS[asked].title} ${machine}`}
        label={ACTS[asked].title}
        needsReason
        act={({ reason }) => api.POST(`${PATH}:${asked}`, { params, body: { reason } })}
        close={() => setAsked(undefined)}
      >
        <p>{ACTS[asked].text}</p>
        <DryRun run={() => unwrap(api.POST(`${PATH}:${asked}`, dryRun))} />
      </ConfirmDialog>
    ),
  };
}

export function MachineButton({
  machine,
  action,
  refused,
}: {
  machine: string;
  action: Act;
  refused: string | undefined;
}) {
  const { begin, dialog } = useMachineActs(machine);
  return (
    <>
      <ActionButton look="section" refused={refused} onClick={() => begin(action)}>
        {ACTS[action].label}
        <span className="q-hidden"> {machine}</span>
      </ActionButton>
      {dialog}
    </>
  );
}

export function MachineMenu({ machine }: { machine: ClusterMachine }) {
  const { begin, dialog } = useMachineActs(machine.name);
  const marked = (kind: string): boolean => machine.marks.some((mark) => mark.kind === kind);
  const offered: readonly Act[] = [
    marked('lock') ? 'unlock' : 'lock',
    marked('keep') ? 'unkeep' : 'keep',
    'remediate',
  ];
  return (
    <>
      <Menu position="bottom-end" width={280} shadow="md">
        <Menu.Target>
          <ActionIcon variant="subtle" color="gray" aria-label={`Actions for ${machine.name}`}>
            <IconDots size={17} />
          </ActionIcon>
        </Menu.Target>
        <Menu.Dropdown>
          {offered.map((action) => (
            <ActionItem key={action} refused={refusalOf(machine, action)} onClick={() => begin(action)}>
              {ACTS[action].label}
            </ActionItem>
          ))}
        </Menu.Dropdown>
      </Menu>
      {dialog}
    </>
  );
}
