import { List } from '@mantine/core';
import type { Schemas } from '../../api/client';
import { Command } from '../../ui/copy';
import { ActionButton } from '../../ui/forms/action-button';
import { Notice } from '../../ui/notice';
import { KIND_NAMES } from './kinds';

type Revocation = Schemas['Revocation'];

const namesOf = (entries: readonly Schemas['AccessEntry'][]): string =>
  entries.map(({ kind, name }) => `${KIND_NAMES[kind].toLowerCase()} ${name}`).join(', ');

export const RemainingList = ({ remaining }: Pick<Revocation['tenants'][number], 'remaining'>) => (
  <div>
    This does not end:
    <List size="sm">
      {remaining.map(({ text }) => (
        <List.Item key={text}>{text}</List.Item>
      ))}
    </List>
  </div>
);

interface RemovalNoticeProps {
  readonly removal: Schemas['Removal'];
  readonly endAll: (owner: string) => void;
}

/** What the revocation of one token or role has ended and left. */
export const RemovalNotice = ({ removal: { endedInvitations, created }, endAll }: RemovalNoticeProps) => (
  <>
    {endedInvitations.length > 0 && (
      <Notice tone="ok">
        Ended the invitations for {endedInvitations.map(({ name }) => name).join(', ')}.
      </Notice>
    )}
    {created.map(({ owner, items, command }) => (
      <Notice
        key={owner}
        tone="warn"
        action={
          <ActionButton
            look="section"
            refused={undefined}
            aria-haspopup="dialog"
            onClick={() => endAll(owner)}
          >
            End them too…
          </ActionButton>
        }
      >
        <p>
          What {owner} created or last rotated still works: {namesOf(items)}.
        </p>
        <Command>{command}</Command>
      </Notice>
    ))}
  </>
);

export const RevocationNotice = ({ revocation: { person, address, tenants } }: { revocation: Revocation }) =>
  tenants.map(({ tenant, items, remaining }) => {
    const unseen = items.filter(({ action }) => action === 'unseen').map(({ entry }) => entry);
    return (
      <Notice key={tenant} tone={unseen.length === 0 ? 'ok' : 'warn'}>
        <p>
          Removed {address ?? person} from {tenant}.
          {unseen.length > 0 &&
            ` These were created after the preview, and work until you remove the person again: ${namesOf(unseen)}.`}
        </p>
        <RemainingList remaining={remaining} />
      </Notice>
    );
  });
