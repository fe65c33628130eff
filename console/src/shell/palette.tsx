import { Modal, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useEffect, useId, useRef, useState, type KeyboardEvent } from 'react';
import { useNavigate, useParams } from 'react-router';
import { rowsSoFar } from '../api/paging';
import { FROM_SEARCH } from '../ui/forms/use-loss';
import { useCloseIfTopmost } from '../ui/forms/use-topmost';
import { healthLabel } from '../ui/verdict';
import { findClusters } from '../api/clusters';
import type { Reader } from '../manual/contents';
import { isManualUrl } from '../manual/paths';
import type { Match } from '../manual/search-index';
import { useManualSearch } from '../manual/use-manual-search';
import type { Destinations } from './navigation';
import classes from './palette.module.css';
import { IconBook2, IconSearch, IconTopologyStar3, type Icon } from '../ui/icons';

interface Entry {
  readonly label: string;
  readonly hint: string;
  readonly to: string;
  readonly icon: Icon;
  readonly excerpt?: string;
}

interface PaletteProps {
  readonly destinations: Destinations;
  /** The manual's results from this reader's guide come first. */
  readonly reader: Reader | undefined;
  readonly isInManual?: boolean;
  readonly close: () => void;
}

export function Palette({ destinations, reader, isInManual = false, close }: PaletteProps) {
  const [text, setText] = useState('');
  const [chosen, setChosen] = useState(0);
  const id = useId();
  const closeIfTopmost = useCloseIfTopmost(close);
  const list = useRef<HTMLUListElement>(null);
  const navigate = useNavigate();
  const manual = useManualSearch(text, reader);
  const entries = [...pagesFor(destinations, text), ...useClusters(text), ...manual.matches.map(manualEntry)];
  const label = isInManual ? 'Search the manual' : 'Search pages, clusters and the manual';
  const at = Math.min(chosen, entries.length - 1);
  // Keep the braces: newer browsers return a promise from scrollIntoView, which React would call as cleanup.
  useEffect(() => {
    list.current?.children[at]?.scrollIntoView({ block: 'nearest' });
  }, [at]);

  const go = (entry: Entry | undefined): void => {
    if (entry === undefined) {
      return;
    }
    close();
    if (isManualUrl(entry.to) && !isInManual) {
      // Like the help links, this leaves the console's page as it is.
      open(entry.to, '_blank');
    } else {
      void navigate(entry.to, { state: FROM_SEARCH });
    }
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step !== undefined && entries.length > 0) {
      event.preventDefault();
      setChosen((at + step + entries.length) % entries.length);
    } else if (event.key === 'Enter') {
      event.preventDefault();
      go(entries[at]);
    }
  };
  return (
    <Modal.Root opened onClose={closeIfTopmost} centered={false} yOffset="14vh" size={640} padding={0}>
      <Modal.Overlay backgroundOpacity={0.45} />
      <Modal.Content aria-label="Search">
        <TextInput
          data-autofocus
          variant="unstyled"
          size="md"
          className={classes.input}
          leftSection={<IconSearch size={17} aria-hidden />}
          placeholder={label}
          aria-label={label}
          role="combobox"
          aria-expanded={entries.length > 0}
          aria-controls={id}
          aria-activedescendant={entries.length > 0 ? `${id}-${at}` : undefined}
          value={text}
          onChange={(event) => {
            setText(event.currentTarget.value);
            setChosen(0);
          }}
          onKeyDown={onKeyDown}
        />
        <ul ref={list} id={id} role="listbox" aria-label="Results" className={classes.list}>
          {entries.map((entry, index) => (
            <li
              key={entry.to}
              id={`${id}-${index}`}
              role="option"
              aria-selected={index === at}
              onMouseMove={() => setChosen(index)}
              onClick={() => go(entry)}
            >
              <entry.icon size={16} stroke={1.7} aria-hidden />
              {entry.label}
              <span className="q-dim">{entry.hint}</span>
              {entry.excerpt !== undefined && <small className="q-dim">{entry.excerpt}</small>}
            </li>
          ))}
        </ul>
        {entries.length === 0 && (
          <p role="status" className={classes.none}>
            {emptyText(text, manual)}
          </p>
        )}
      </Modal.Content>
    </Modal.Root>
  );
}

function emptyText(text: string, { isPending, isFailed }: ReturnType<typeof useManualSearch>): string {
  if (text.trim() === '') {
    return 'Type a topic, a command or an error code.';
  }
  if (isFailed) {
    return 'The manual could not be loaded. Reload the page to search it.';
  }
  return isPending ? 'Searching…' : `No results for “${text}”`;
}

const manualEntry = ({ url, title, page, excerpt }: Match): Entry => ({
  label: title,
  hint: title === page ? 'manual' : page,
  to: url,
  icon: IconBook2,
  excerpt,
});

function pagesFor(destinations: Destinations, text: string): readonly Entry[] {
  const wanted = text.trim().toLowerCase();
  const rank = ({ label }: { label: string }): number => (label.toLowerCase().startsWith(wanted) ? 0 : 1);
  return destinations
    .flatMap(({ entries }) => entries)
    .filter(({ label, also = '' }) => `${label} ${also}`.toLowerCase().includes(wanted))
    .toSorted((one, other) => rank(one) - rank(other))
    .map(({ label, to, icon }) => ({ label, to, icon, hint: 'page' }));
}

function useClusters(text: string): readonly Entry[] {
  const { tenant } = useParams();
  const [search] = useDebouncedValue(text.trim(), 120);
  const { data } = useQuery({
    ...findClusters(tenant ?? '', search),
    enabled: tenant !== undefined && search !== '',
    placeholderData: keepPreviousData,
  });
  return search === '' || tenant === undefined
    ? []
    : rowsSoFar(data).map(({ name, state, verdict }) => ({
        label: name,
        hint: healthLabel({ state, verdict }),
        to: `/t/${tenant}/clusters/${name}`,
        icon: IconTopologyStar3,
      }));
}
