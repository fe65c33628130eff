/** A modal that is open while mounted. */
import { Modal, type ModalProps } from '@mantine/core';
import { useLayoutEffect } from 'react';
import { FailedReads } from '../failed-reads';

export interface DialogMark {
  /** The build sets it; see vite.config.mts. */
  readonly 'data-dialog'?: string;
}

/** It covers the page, so it names failed reads again. */
export function Dialog({ children, ...props }: Omit<ModalProps, 'opened'>) {
  useReturnedFocus();
  return (
    <Modal opened {...props}>
      <FailedReads />
      {children}
    </Modal>
  );
}

/** Restores focus on unmount. Mantine's Modal does so only when `opened` becomes false. */
function useReturnedFocus(): void {
  useLayoutEffect(() => {
    const before = document.activeElement;
    return () => {
      if (before instanceof HTMLElement) {
        before.focus({ preventScroll: true });
      }
    };
  }, []);
}
