/** Shows the manual of this release. It needs no API but the public OpenAPI document, so it works without a sign-in and while the database is down. */
import { Typography } from '@mantine/core';
import { useEffect, useRef, useState, type MouseEvent } from 'react';
import { Link, ScrollRestoration, useLoaderData, useLocation, useNavigate } from 'react-router';
import frame from '../shell/frame.module.css';
import { Palette } from '../shell/palette';
import { SearchButton, Sidebar } from '../shell/sidebar';
import { readersOf } from './contents';
import { ManualContents } from './manual-contents';
import type { ManualData } from './pages';
import { isManualUrl } from './paths';
import classes from './manual.module.css';

export { loadManual } from './pages';

export function ManualPage() {
  const { url, html, headings, guides } = useLoaderData<ManualData>();
  const [isSearching, setSearching] = useState(false);
  const [isOpen, setOpen] = useState(false);
  const contents = useRef<HTMLElement>(null);
  const navigate = useNavigate();
  const { hash } = useLocation();
  useEffect(() => {
    contents.current?.querySelector('[open] [aria-current]')?.scrollIntoView({ block: 'nearest' });
  }, [url, isOpen]);

  /** Follows the links in the rendered text without a reload. */
  const follow = (event: MouseEvent): void => {
    const href = (event.target as Element).closest('a')?.getAttribute('href') ?? '';
    const isPlain = !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey);
    if (isPlain && isManualUrl(href)) {
      event.preventDefault();
      void navigate(href);
    }
  };
  const closeSearch = (): void => {
    setSearching(false);
    setOpen(false);
  };
  const readers = readersOf(guides, url + hash);
  const sections = headings.filter(({ depth }) => depth === 2);
  return (
    <div className={`${frame.frame} ${classes.frame}`}>
      <title>{`${headings[0]?.title ?? 'Page not found'} · Quorate`}</title>
      <Sidebar title="Quorate manual" isOpen={isOpen} setOpen={setOpen}>
        <SearchButton label="Search" onSearch={() => setSearching(true)} />
        <nav ref={contents} aria-label="Manual" className={frame.nav}>
          <ManualContents guides={guides} url={url} onChoose={() => setOpen(false)} />
        </nav>
        <p className={frame.help}>
          <Link to="/manual" onClick={() => setOpen(false)}>
            Index
          </Link>
          <a href="/">Open the console</a>
        </p>
      </Sidebar>
      <main id="main" tabIndex={-1} className={`${frame.main} ${classes.main}`}>
        <Typography className={classes.text}>
          {html === undefined ? (
            <>
              <h1>Page not found</h1>
              <p>
                Search the manual, or go to its <Link to="/manual">index</Link>.
              </p>
            </>
          ) : (
            <div onClick={follow} dangerouslySetInnerHTML={{ __html: html }} />
          )}
        </Typography>
        {sections.length > 1 && (
          <nav aria-label="On this page" className={classes.outline}>
            <p>On this page</p>
            {sections.map(({ id, title }) => (
              <Link key={id} to={`${url}#${id}`}>
                {title}
              </Link>
            ))}
          </nav>
        )}
      </main>
      {isSearching && (
        <Palette
          destinations={[]}
          reader={readers.length === 1 ? readers[0] : undefined}
          isInManual
          close={closeSearch}
        />
      )}
      <ScrollRestoration getKey={({ key, pathname, hash }) => key + pathname + hash} />
    </div>
  );
}
