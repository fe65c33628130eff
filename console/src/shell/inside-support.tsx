import { Button } from '@mantine/core';
import { endSupport } from '../api/support';
import { useWrite } from '../api/mutation';
import type { Schemas } from '../api/client';
import { useTimeUntil } from '../ui/time';
import classes from './inside-support.module.css';
import { IconLifebuoy } from '../ui/icons';

type Grant = NonNullable<Schemas['Caller']['support']>;

/** Banner shown to the operator on every page of a support session. */
export function InsideSupport({ tenant, grant }: { tenant: string; grant: Grant }) {
  const left = useTimeUntil(grant.expiresAt);
  const leave = useWrite({
    mutationFn: () => endSupport(tenant, grant.session),
    onSuccess: () => location.assign(`/platform/tenants/${encodeURIComponent(tenant)}`),
  });
  const acting = grant.clusters.filter(({ elevated }) => elevated).map(({ name }) => name);
  return (
    <aside className={classes.banner} aria-label="Support session">
      <IconLifebuoy size={18} aria-hidden />
      <p>
        <strong>Support session in tenant {tenant}</strong>
        <span>
          {' '}
          {acting.length === 0 ? '(read-only)' : `(elevated for ${acting.join(', ')})`} · {grant.reason}
        </span>
      </p>
      <span className={classes.left} role="timer">
        {left} left
      </span>
      <Button size="xs" color="dark" loading={leave.isPending} onClick={() => leave.mutate()}>
        End session
      </Button>
    </aside>
  );
}

export function SupportOver() {
  return (
    <main className={classes.over}>
      <title>Support session ended · Quorate</title>
      <h1>Support session ended</h1>
      <p>The session expired, or the tenant or another operator ended it.</p>
      <Button component="a" href="/platform">
        Back to the platform
      </Button>
    </main>
  );
}
