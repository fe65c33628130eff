import type { Preview } from '../../api/templates';
import { Consequences } from '../../ui/forms/consequences';
import { Notice } from '../../ui/notice';

/** What the user confirms before an upgrade starts. */
export function UpgradeWarning({ managed, consequences }: Pick<Preview, 'managed' | 'consequences'>) {
  const minor = consequences.filter(({ irreversible }) => irreversible);
  return (
    <>
      <Consequences consequences={consequences.filter((one) => !minor.includes(one))} />
      {minor.length > 0 ? (
        <Notice tone="warn">{minor.map(({ what }) => `${what}.`).join(' ')}</Notice>
      ) : (
        managed && (
          <Notice tone="warn">
            This cannot be undone once it works: a managed cluster is never downgraded.
          </Notice>
        )
      )}
    </>
  );
}
