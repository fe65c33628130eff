import { ActionIcon, Kbd, UnstyledButton } from '@mantine/core';
import { useHotkeys } from '@mantine/hooks';
import { IconMenu2, IconSearch, IconX } from '@tabler/icons-react';
import { Suspense, useEffect, useRef, useState, type ReactNode } from 'react';
import { NavLink, Outlet, useLocation } from 'react-router';
import { useOffered } from '../api/permissions';
import { manualUrlFor } from '../manual/topics';
import { Loading } from '../ui/page';
import { AccountMenu } from './account-menu';
import { FreezeNotice } from './freeze-notice';
import { GetTheCli } from './get-the-cli';
import { LiveNotice } from './live-notice';
import { Mark } from './mark';
import type { Destinations } from './navigation';
import { Palette } from './palette';
import classes from './frame.module.css';

interface FrameProps {
  readonly account: string;
  readonly destinations: Destinations;
  readonly banner?: ReactNode;
}

export function Frame({ account, destinations: all, banner }: FrameProps) {
  const { isKnown, isOffered } = useOffered(account);
  const destinations = all.map((group) => group.filter(({ needs }) => isOffered(needs)));
  const [isSearching, setSearching] = useState(false);
  const [isOpen, setOpen] = useState(false);
  const main = useRef<HTMLElement>(null);
  const { pathname } = useLocation();
  const shown = useRef(pathname);
  useHotkeys([['mod+K', () => setSearching(true)]], []);
  useEffect(() => {
    // If navigation removed the focused element, focus the new page.
    if (shown.current !== pathname && document.activeElement === document.body) {
      main.current?.focus({ preventScroll: true });
    }
    shown.current = pathname;
  }, [pathname]);

  return (
    <div className={classes.frame}>
      <a href="#main" className={classes.skip}>
        Skip to content
      </a>
      <header className={classes.side} data-open={isOpen || undefined}>
        <div className={classes.brand}>
          <Mark />
          <span>Quorate</span>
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
        <div className={classes.drawer}>
          <div className={classes.account}>
            <span className="q-dim">Tenant</span>
            <strong>{account}</strong>
          </div>
          <UnstyledButton className={classes.search} onClick={() => setSearching(true)}>
            <IconSearch size={15} aria-hidden />
            <span>Go to…</span>
            <Kbd size="xs">Ctrl K</Kbd>
          </UnstyledButton>
          <nav aria-label="Pages" aria-busy={!isKnown} className={classes.nav}>
            {destinations.map((group, index) => (
              <ul key={index}>
                {group
                  .filter(({ isHidden = false }) => !isHidden)
                  .map(({ label, to, icon: Icon, isHome = false }) => (
                    <li key={to}>
                      <NavLink to={to} end={isHome} onClick={() => setOpen(false)}>
                        <Icon size={17} stroke={1.7} aria-hidden />
                        {label}
                      </NavLink>
                    </li>
                  ))}
              </ul>
            ))}
          </nav>
          <p className={classes.help}>
            <a href={manualUrlFor(pathname)} target="_blank">
              Help for this page
            </a>
            <GetTheCli>Get the CLI</GetTheCli>
          </p>
          <AccountMenu />
        </div>
      </header>
      <main id="main" ref={main} tabIndex={-1} className={classes.main}>
        {banner}
        <FreezeNotice />
        <LiveNotice />
        <Suspense fallback={<Loading />}>
          <Outlet />
        </Suspense>
      </main>
      {isSearching && <Palette destinations={destinations} close={() => setSearching(false)} />}
    </div>
  );
}
