import { Button } from '@mantine/core';
import type { ReactNode } from 'react';
import { Command } from '../copy';
import { Dialog, type DialogMark } from './dialog';
import { Notice } from '../notice';
import { bypassesDialog, type Loss, useLoss } from './use-loss';
import classes from './confirm-dialog.module.css';

interface ShownOnceProps extends DialogMark {
  readonly title: string;
  readonly secret: string;
  /** Instructions for using the secret. */
  readonly children?: ReactNode;
  readonly close: () => void;
}

const SECRET: Loss = { text: 'The secret or link will not be shown again.', isLostBy: bypassesDialog };

/** Shows a new secret. Only the Done button closes the dialog. */
export function ShownOnce({ title, secret, children, close, ...mark }: ShownOnceProps) {
  useLoss(SECRET);
  return (
    <Dialog
      {...mark}
      onClose={close}
      title={title}
      size="lg"
      closeOnClickOutside={false}
      closeOnEscape={false}
      withCloseButton={false}
    >
      <div className={classes.form}>
        {children}
        <Notice tone="warn">Copy it now. It will not be shown again.</Notice>
        <Command what={secret.includes('://') ? 'link' : 'secret'}>{secret}</Command>
        <div className={classes.buttons}>
          <Button onClick={close}>Done</Button>
        </div>
      </div>
    </Dialog>
  );
}
