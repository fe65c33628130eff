/** The latest move of a control plane to another provider, and the form that starts one. */
import { Checkbox } from '@mantine/core';
import { api, unwrap } from '../../api/client';
import type { ControlPlane } from '../../api/control-plane';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { DRY_RUN, DryRun } from '../../ui/forms/dry-run';
import { Notice } from '../../ui/notice';
import { ProviderSelect } from './provider-select';

const ROUTE = '/api/v1/tenants/{tenant}/clusters/{cluster}:move';

export const MoveNotice = ({ move }: Pick<ControlPlane, 'move'>) =>
  move === null || move.state === 'done' ? null : (
    <Notice tone={move.state === 'halted' ? 'warn' : 'idle'}>
      The {move.converts ? 'conversion to hidden nodes' : `move to ${move.to}`} is {move.state}
      {move.message === null ? '.' : `: ${move.message}.`}
    </Notice>
  );

/** Undefined while a move is open or the machines are spread, because a move back to the source then undoes that. */
function homeOf({ machines, move }: ControlPlane): string | undefined {
  const providers = new Set(machines.map(({ provider }) => provider));
  return providers.size === 1 && (move === null || move.state === 'done') ? [...providers][0] : undefined;
}

export function MoveButton({ plane }: { plane: ControlPlane }) {
  const path = { tenant: plane.tenant, cluster: plane.cluster.name };
  return (
    <ConfirmButton
      look="section"
      refused={useRefusals(PLATFORM)('placement', 'update')}
      title={`Move: ${plane.cluster.name}`}
      label="Move"
      needsReason="private"
      isBlocked={({ to }) => to === ''}
      initial={{ to: '', overrideWindow: false }}
      act={({ reason, values }) => api.POST(ROUTE, { params: { path }, body: { ...values, reason } })}
    >
      {({ field, values: { to, overrideWindow } }) => (
        <>
          <p>Its machines are replaced one at a time with those of another provider, while it serves.</p>
          <ProviderSelect source={homeOf(plane)} {...field('to')} />
          <Checkbox label="Do not wait for the maintenance window" {...field('overrideWindow')} />
          {to !== '' && (
            <DryRun
              key={`${to} ${overrideWindow}`}
              isRequired
              run={() =>
                unwrap(
                  api.POST(ROUTE, {
                    params: { path, query: DRY_RUN.query },
                    body: { ...DRY_RUN.body, to, overrideWindow },
                  }),
                )
              }
            />
          )}
        </>
      )}
    </ConfirmButton>
  );
}
