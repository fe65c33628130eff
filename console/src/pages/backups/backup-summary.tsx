/** Backup coverage by day, and the last restore drill. */
import { useQuery } from '@tanstack/react-query';
import { backupSummaryQuery, type Backup, type BackupDay } from '../../api/backups';
import { ReadState } from '../../ui/known';
import { Section } from '../../ui/page';
import { Glyph, State, type Tone } from '../../ui/state';
import { Age, Moment } from '../../ui/time';
import classes from './backup-summary.module.css';

const WEEKDAYS = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];
/** Maximum gaps listed beside the calendar. */
const MAX_GAPS = 4;

export function BackupSummary({ tenant, cluster }: { tenant: string; cluster?: string }) {
  const { data, error, refetch } = useQuery(backupSummaryQuery(tenant, cluster));
  return (
    <Section title="Last two weeks">
      <ReadState of={{ data, error, refetch }} />
      {data !== undefined && (
        <div className={classes.summary}>
          <Calendar days={data.days} />
          <dl className={classes.description}>
            <dt>Days without a valid backup</dt>
            <dd>
              <Gaps days={data.days} isOfOne={cluster !== undefined} />
            </dd>
            <dt>Last successful restore drill</dt>
            <dd>
              <Drill backup={data.lastDrilled} />
            </dd>
          </dl>
        </div>
      )}
    </Section>
  );
}

function dayStatus({ good, broken, missing }: BackupDay): { readonly tone: Tone; readonly word: string } {
  const lacking = broken + missing;
  if (good + lacking === 0) {
    return { tone: 'idle', word: 'nothing to back up yet' };
  }
  if (lacking === 0) {
    return { tone: 'ok', word: 'backed up' };
  }
  return good === 0
    ? { tone: 'bad', word: missing === 0 ? 'broken' : 'no backup' }
    : { tone: 'warn', word: `${lacking} of ${good + lacking} clusters without a valid backup` };
}

/** The server groups backups by UTC day. */
const weekdayOf = (day: string): number => (new Date(day).getUTCDay() + 6) % 7;

function Calendar({ days }: { days: readonly BackupDay[] }) {
  const blanks = Array.from({ length: weekdayOf(days[0]?.day ?? '') || 0 }, () => undefined);
  const cells = [...blanks, ...days];
  const weeks = Array.from({ length: Math.ceil(cells.length / 7) }, (_, week) =>
    WEEKDAYS.map((_, weekday) => cells[week * 7 + weekday]),
  );
  return (
    <table className={classes.calendar}>
      <caption className="q-dim">Backups by day, in UTC</caption>
      <thead>
        <tr>
          {WEEKDAYS.map((weekday) => (
            <th key={weekday} scope="col">
              {weekday}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {weeks.map((week, index) => (
          <tr key={index}>
            {week.map((day, weekday) =>
              day === undefined ? <td key={weekday} /> : <Day key={weekday} day={day} />,
            )}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Day({ day }: { day: BackupDay }) {
  const { tone, word } = dayStatus(day);
  return (
    <td data-tone={tone} title={`${day.day}: ${word}`}>
      <time dateTime={day.day}>{Number(day.day.slice(-2))}</time>
      {tone !== 'idle' && <Glyph tone={tone} />}
      <span className="q-hidden">{word}</span>
    </td>
  );
}

function Gaps({ days, isOfOne }: { days: readonly BackupDay[]; isOfOne: boolean }) {
  const gaps = days.filter(({ broken, missing }) => broken + missing > 0).reverse();
  return gaps.length === 0 ? (
    <State state="None" tone="ok" />
  ) : (
    <ul className={classes.gaps}>
      {gaps.slice(0, MAX_GAPS).map((day) => (
        <li key={day.day}>
          <time dateTime={day.day}>{day.day}</time>: {isOfOne ? dayStatus(day).word : namesOf(day)}
        </li>
      ))}
      {gaps.length > MAX_GAPS && <li className="q-dim">and {gaps.length - MAX_GAPS} more</li>}
    </ul>
  );
}

function namesOf({ without, broken, missing }: BackupDay): string {
  const more = broken + missing - without.length;
  return without.join(', ') + (more > 0 ? ` and ${more} more` : '');
}

function Drill({ backup }: { backup: Backup | null }) {
  return backup?.drilledAt ? (
    <>
      <Age at={backup.drilledAt} ago />: restored the {backup.cluster} backup taken at{' '}
      <Moment at={backup.takenAt} />
      {backup.drilledKeys !== null && ` (${backup.drilledKeys.toLocaleString()} keys)`}.
    </>
  ) : (
    <span className="q-dim">
      None yet. If the platform has the etcd tools installed, it test-restores one backup per cluster each
      week.
    </span>
  );
}
