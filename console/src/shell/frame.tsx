import { Suspense, useEffect, useRef, useState, type ReactNode } from 'react';
import { NavLink, Outlet, useLocation } from 'react-router';
import { useOffered } from '../api/permissions';
import { PLATFORM } from '../api/platform';
import { manualUrlFor } from '../manual/topics';
import { FailedReads } from '../ui/failed-reads';
import { isFocusLost } from '../ui/keep-focus';
import { Loading } from '../ui/page';
import { stepThroughLinks } from '../ui/step-through-links';
import { AccountMenu } from './account-menu';
import { FreezeNotice } from './freeze-notice';
import { GetTheCli } from './get-the-cli';
import { LiveNotice } from './live-notice';
import type { Destinations } from './navigation';
import { Palette } from './palette';
import { SearchButton, Sidebar } from './sidebar';
import classes from './frame.module.css';

interface FrameProps {
  readonly account: string;
  readonly destinations: Destinations;
  readonly banner?: ReactNode;
  /** Shown at every address, in place of the routes and of the platform's notices. */
  readonly onlyPage?: ReactNode;
}

export function Frame({ account, destinations: all, banner, onlyPage }: FrameProps) {
  const { isKnown, isOffered } = useOffered(account);
  const destinations = all
    .map(({ title, entries }) => ({ title, entries: entries.filter(({ needs }) => isOffered(needs)) }))
    .filter(({ entries }) => entries.length > 0);
  const [isSearching, setSearching] = useState(false);
  const [isOpen, setOpen] = useState(false);
  const main = useRef<HTMLElement>(null);
  const { pathname } = useLocation();
  const shown = useRef(pathname);
  useEffect(() => {
    // The new page gets the focus, unless one of its tabs or fields or a dialog has it.
    const isElsewhere = isFocusLost() || !document.activeElement?.closest('main, [role="dialog"]');
    if (shown.current !== pathname && isElsewhere) {
      main.current?.focus({ preventScroll: true });
    }
    shown.current = pathname;
  }, [pathname]);

  return (
    <div className={classes.frame}>
      <Sidebar title="Quorate" isOpen={isOpen} setOpen={setOpen}>
        <div className={classes.account}>
          <span className="q-dim">Tenant</span>
          <strong>{account}</strong>
        </div>
        <SearchButton label="Go to…" onSearch={() => setSearching(true)} />
        <nav
          aria-label="Pages"
          aria-busy={!isKnown}
          className={classes.nav}
          onKeyDown={(event) => stepThroughLinks(event, 'column')}
        >
          {destinations.map(({ title, entries }) => (
            <div key={title ?? ''}>
              {title !== undefined && <p className={classes.group}>{title}</p>}
              <ul aria-label={title}>
                {entries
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
            </div>
          ))}
        </nav>
        <p className={classes.help}>
          <a href={manualUrlFor(pathname)} target="_blank">
            Help for this page
          </a>
          <GetTheCli>Get the CLI</GetTheCli>
        </p>
        <AccountMenu />
      </Sidebar>
      <main id="main" ref={main} tabIndex={-1} className={classes.main} data-path={pathname}>
        {banner}
        {onlyPage === undefined && <FreezeNotice isOperator={account === PLATFORM} />}
        <LiveNotice />
        <div className={classes.failures}>
          <FailedReads />
        </div>
        <Suspense fallback={<Loading />}>{onlyPage ?? <Outlet />}</Suspense>
      </main>
      {isSearching && (
        <Palette
          destinations={destinations}
          reader={account === PLATFORM ? 'operator' : 'tenant'}
          close={() => setSearching(false)}
        />
      )}
    </div>
  );
}
