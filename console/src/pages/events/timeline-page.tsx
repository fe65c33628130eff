import { useInfiniteQuery } from '@tanstack/react-query';
import { timelineQuery } from '../../api/cluster';
import { Listing } from '../../ui/lists/listing';
import { Empty, Section } from '../../ui/page';
import { Glyph, type Tone } from '../../ui/state';
import { Age, TimedText } from '../../ui/time';
import { displayLabel } from '../../ui/format';
import { useCluster } from '../clusters/cluster-context';
import classes from '../clusters/cluster.module.css';

const toneOfEntry = (type: string, reason: string): Tone =>
  type === 'Warning' ? 'warn' : /Succeeded$|^Ready$/.test(reason) ? 'ok' : 'idle';

export function TimelinePage() {
  return (
    <Section title="Events" aside={<span className="q-dim">newest first</span>}>
      <Listing
        query={useInfiniteQuery(timelineQuery(useCluster()))}
        empty={<Empty title="No events yet" />}
        more="Load older"
      >
        {(entries) => (
          <ol className={classes.list}>
            {entries.map(({ id, at, kind, type, reason, message, count }) => (
              <li key={kind + id + at}>
                <Glyph tone={toneOfEntry(type, reason)} />
                <div className={classes.description}>
                  <strong>
                    {displayLabel(reason)}
                    {count > 1 && <span className="q-dim"> ×{count}</span>}
                  </strong>
                  <span className="q-dim">
                    <TimedText text={message} />
                  </span>
                </div>
                <span className="q-dim">
                  <Age at={at} ago />
                </span>
              </li>
            ))}
          </ol>
        )}
      </Listing>
    </Section>
  );
}
