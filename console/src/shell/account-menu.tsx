import { UnstyledButton } from '@mantine/core';
import { useId, useState } from 'react';
import { usePrincipal } from './session-gate';
import classes from './account-menu.module.css';
import { AccountSettings } from './account-settings';
import { IconSelector } from '../ui/icons';

export function AccountMenu() {
  const { name, role } = usePrincipal();
  const [isOpen, setOpen] = useState(false);
  const id = useId();
  return (
    <>
      <UnstyledButton className={classes.button} popoverTarget={id}>
        <span className={classes.who}>
          <strong>{name}</strong>
          <span className="q-dim">{role}</span>
        </span>
        <IconSelector size={16} aria-hidden />
      </UnstyledButton>
      <div
        id={id}
        popover="auto"
        className={classes.settings}
        onToggle={({ newState }) => setOpen(newState === 'open')}
      >
        {isOpen && <AccountSettings />}
      </div>
    </>
  );
}
