/** The reconciler's next, waiting and blocked steps, folded away behind its summary. */
import { UnstyledButton } from '@mantine/core';
import { useState } from 'react';
import type { Schemas } from '../../api/client';
import { Section } from '../../ui/page';
import { Glyph, Tag } from '../../ui/state';
import { Age, Moment, TimedText } from '../../ui/time';
import { displayLabel, sentence } from '../../ui/format';
import { statusRows } from './status-rows';
import classes from './cluster.module.css';
import { isIncident } from '../../api/verdict';

export function Explanation({
  explain,
  notYours = [],
}: {
  explain: Schemas['Explain'];
  /** The machines that the reader cannot act on. */
  notYours?: readonly Schemas['ClusterMachine'][];
}) {
  const [isOpen, setOpen] = useState(false);
  const { summary, replacements, lostWrites, transfer, verdict } = explain;
  // In an incident the verdict above says it better.
  const isFolded = isIncident(verdict);
  const rows = statusRows(explain, notYours);
  return (
    <Section title="Status">
      {(isOpen || !isFolded) && (
        <p className={classes.summary}>
          <TimedText text={sentence(summary)} />
        </p>
      )}
      {transfer !== null && <p className={classes.summary}>{sentence(transfer.message)}</p>}
      {(isFolded || rows.length > 0) && (
        <UnstyledButton className={classes.more} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {isOpen ? 'Hide details' : 'Show details'}
        </UnstyledButton>
      )}
      {isOpen && rows.length > 0 && (
        <ul className={classes.list}>
          {rows.map(({ subject, kind, tone, texts }) => (
            <li key={subject}>
              <Glyph tone={tone} />
              <div className={classes.description}>
                <strong>{displayLabel(subject)}</strong>
                {texts.map((text) => (
                  <span key={text} className="q-dim">
                    <TimedText text={text} />
                  </span>
                ))}
              </div>
              <Tag tone={tone}>{kind}</Tag>
            </li>
          ))}
        </ul>
      )}
      {(replacements.length > 0 || lostWrites !== null) && (
        <ul className={classes.list}>
          {lostWrites !== null && <LostWrites {...lostWrites} />}
          {replacements.slice(0, 5).map(({ machine, message, outcome, startedAt }) => (
            <li key={machine + startedAt}>
              <Glyph tone={outcome === 'Replaced' ? 'ok' : outcome === 'Failed' ? 'bad' : 'busy'} />
              <div className={classes.description}>
                <strong>
                  {machine} {outcome === 'Replacing' ? 'is being replaced' : outcome.toLowerCase()}
                </strong>
                <span className="q-dim">
                  <TimedText text={message} />
                </span>
              </div>
              <span className="q-dim">
                <Age at={startedAt} ago />
              </span>
            </li>
          ))}
        </ul>
      )}
    </Section>
  );
}

export function LostWrites({ from, until, endedAt }: NonNullable<Schemas['Explain']['lostWrites']>) {
  return (
    <li>
      <Glyph tone="warn" />
      <div className={classes.description}>
        <strong>etcd was restored from a backup</strong>
        <span className="q-dim">
          Writes from <Moment at={from} /> until <Moment at={until} /> are lost.
        </span>
      </div>
      <span className="q-dim">
        <Age at={endedAt} ago />
      </span>
    </li>
  );
}
