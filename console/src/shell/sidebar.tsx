/** The sidebar of the console and of the manual. On a narrow screen it is a header with a menu. */
import { ActionIcon, Kbd, UnstyledButton } from '@mantine/core';
import { useHotkeys } from '@mantine/hooks';
import type { ReactNode } from 'react';
import { Mark } from './mark';
import classes from './frame.module.css';
import { IconMenu2, IconSearch, IconX } from '../ui/icons';

interface SidebarProps {
  readonly title: string;
  readonly isOpen: boolean;
  readonly setOpen: (isOpen: boolean) => void;
  readonly children: ReactNode;
}

export function Sidebar({ title, isOpen, setOpen, children }: SidebarProps) {
  return (
    <>
      <a href="#main" className={classes.skip}>
        Skip to content
      </a>
      <header className={classes.side} data-open={isOpen || undefined}>
        <div className={classes.brand}>
          <Mark />
          <span>{title}</span>
          <ActionIcon
            className={classes.burger}
            variant="subtle"
            color="gray"
            onClick={() => setOpen(!isOpen)}
            aria-expanded={isOpen}
            aria-label="Menu"
          >
            {isOpen ? <IconX size={18} /> : <IconMenu2 size={18} />}
          </ActionIcon>
        </div>
        <div className={classes.drawer}>{children}</div>
      </header>
    </>
  );
}

export function SearchButton({ label, onSearch }: { label: string; onSearch: () => void }) {
  useHotkeys([['mod+K', onSearch]], []);
  return (
    <UnstyledButton className={classes.search} onClick={onSearch}>
      <IconSearch size={15} aria-hidden />
      <span>{label}</span>
      <Kbd size="xs">Ctrl K</Kbd>
    </UnstyledButton>
  );
}
