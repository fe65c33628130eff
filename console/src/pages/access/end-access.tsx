import { type ReactNode, useState } from 'react';
import type { Schemas } from '../../api/client';
import { asProblem } from '../../api/problem';
import { ActionButton } from '../../ui/forms/action-button';
import { ConfirmDialog } from '../../ui/forms/confirm-dialog';

type Removal = Schemas['Removal'] | undefined;

interface EndAccessProps {
  readonly tenant: string;
  readonly title: string;
  readonly label: string;
  readonly refused: string | undefined;
  readonly send: (query: { keepAdmin: 'true' | 'false' }) => Promise<Removal>;
  readonly onRemoval: (removal: Removal) => void;
  readonly children: ReactNode;
}

/** Ends a token or a role. The server refuses that for the last admin, and the dialog then needs the tenant's name. */
export function EndAccess({ tenant, title, label, refused, send, onRemoval, children }: EndAccessProps) {
  const [step, setStep] = useState<'closed' | 'asked' | 'last-admin'>('closed');
  const isLastAdmin = step === 'last-admin';
  const end = async (): Promise<void> => {
    try {
      onRemoval(await send({ keepAdmin: isLastAdmin ? 'false' : 'true' }));
    } catch (error) {
      if (asProblem(error).problem.code === 'LAST_ADMIN') {
        setStep('last-admin');
      }
      throw error;
    }
  };
  return (
    <>
      <ActionButton look="row" refused={refused} aria-haspopup="dialog" onClick={() => setStep('asked')}>
        {label}…
      </ActionButton>
      {step !== 'closed' && (
        <ConfirmDialog
          title={title}
          label={isLastAdmin ? `${label} anyway` : label}
          isDanger
          name={isLastAdmin ? tenant : undefined}
          act={end}
          close={() => setStep('closed')}
        >
          <p>{children}</p>
        </ConfirmDialog>
      )}
    </>
  );
}
