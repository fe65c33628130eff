/** A modal that is open while mounted. */
import { Button, Group, Modal, type ModalProps } from '@mantine/core';
import { type ReactNode, useState } from 'react';
import { FailedReads } from '../failed-reads';
import { useCloseIfTopmost } from './use-topmost';
import { UNSAVED, UnsavedInputs } from './use-unsaved-input';

export interface DialogMark {
  /** The build sets it; see vite.config.mts. */
  readonly 'data-dialog'?: string;
}

/** It covers the page, so it names failed reads again. It asks before its input is lost, unless its own button closes it. */
export function Dialog({ children, onClose, ...props }: Omit<ModalProps, 'opened'>) {
  const [unsaved] = useState(() => new Set<string>());
  const [isAsking, setAsking] = useState(false);
  const close = useCloseIfTopmost(() => (unsaved.size > 0 ? setAsking(true) : onClose()));
  return (
    <>
      <Modal opened onClose={close} {...props}>
        <FailedReads />
        <UnsavedInputs value={unsaved}>{children}</UnsavedInputs>
      </Modal>
      {isAsking && (
        <DiscardDialog label="Discard" keep={() => setAsking(false)} discard={onClose}>
          {UNSAVED.text}
        </DiscardDialog>
      )}
    </>
  );
}

interface DiscardDialogProps extends DialogMark {
  readonly label: string;
  readonly keep: () => void;
  readonly discard: () => void;
  /** What would be lost. */
  readonly children: ReactNode;
}

export function DiscardDialog({ label, keep, discard, children, ...mark }: DiscardDialogProps) {
  return (
    <Dialog {...mark} title="Discard your changes?" onClose={keep} withCloseButton={false}>
      <p>{children}</p>
      <Group justify="end" gap="xs" mt="md">
        <Button data-autofocus variant="default" onClick={keep}>
          Keep editing
        </Button>
        <Button color="red" onClick={discard}>
          {label}
        </Button>
      </Group>
    </Dialog>
  );
}
