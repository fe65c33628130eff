/** What an action on a whole provider would do to each of its clusters. */
import { useQuery } from '@tanstack/react-query';
import type { Schemas } from '../../api/client';
import { providerPreviewQuery, type ProviderAction } from '../../api/fleet';
import { ReadState } from '../../ui/known';
import { sentence } from '../../ui/format';
import { useBlocking } from '../../ui/forms/use-blocking';
import { Note, PlainTable } from '../../ui/lists/plain-table';
import { Notice } from '../../ui/notice';
import { State, type Tone } from '../../ui/state';
import { Age, TimedText } from '../../ui/time';
import classes from './provider-preview.module.css';

type Preview = Schemas['ProviderPreview'];

const OUTCOMES: Readonly<Record<Preview['clusters'][number]['outcome'], readonly [string, Tone]>> = {
  move: ['Moves', 'ok'],
  restore: ['Loses data', 'bad'],
  'restore-if-down': ['Only if it is down', 'warn'],
  wait: ['Waits', 'warn'],
  skip: ['Left behind', 'bad'],
  stay: ['Stays', 'idle'],
};

function toneOfRoom(fits: boolean | null): Tone {
  if (fits === null) {
    return 'idle';
  }
  return fits ? 'ok' : 'warn';
}

/** Its dialog cannot be confirmed until the preview has loaded, nor if the action would be refused. */
export function ProviderPreview({ provider, action }: { provider: string; action: ProviderAction }) {
  const { data, error, refetch } = useQuery(providerPreviewQuery(provider, action));
  useBlocking(data?.refusal !== null);
  if (data === undefined) {
    return <ReadState of={{ data, error, refetch }} rows={2} />;
  }
  const { refusal, summary, warnings, room, clusters } = data;
  const losesData = clusters.some(({ outcome }) => outcome === 'restore');
  return (
    <>
      {refusal === null ? (
        <Notice tone={losesData ? 'bad' : 'idle'}>
          <strong>{summary}</strong>
        </Notice>
      ) : (
        <Notice tone="warn">
          <strong>Not possible yet: {refusal.message}.</strong>
          {refusal.help !== null && <p>{refusal.help}</p>}
        </Notice>
      )}
      {warnings.length > 0 && (
        <Notice tone="warn">
          {warnings.map((warning) => (
            <p key={warning}>{warning}</p>
          ))}
        </Notice>
      )}
      {room !== null && <Notice tone={toneOfRoom(room.fits)}>{room.message}.</Notice>}
      {clusters.length > 0 && <Clusters clusters={clusters} />}
    </>
  );
}

const Clusters = ({ clusters }: Pick<Preview, 'clusters'>) => (
  <div className={classes.clusters} role="region" aria-label="Affected clusters" tabIndex={0}>
    <PlainTable
      rows={clusters}
      idOf={({ name }) => name}
      cells={{
        Cluster: ({ name }) => name,
        Size: ({ size }) => size,
        Health: ({ verdict }) => <State state={verdict} />,
        'Newest backup': ({ newestBackupAt }) => (
          <span className={classes.brief}>
            {newestBackupAt === null ? 'None' : <Age at={newestBackupAt} ago />}
          </span>
        ),
        'What happens': ({ outcome, details }) => (
          <>
            <State state={OUTCOMES[outcome][0]} tone={OUTCOMES[outcome][1]} />
            {details !== '' && (
              <Note>
                <TimedText text={sentence(details)} />
              </Note>
            )}
          </>
        ),
      }}
    />
  </div>
);

/** Says before a target is chosen what its preview would say afterwards. */
export const AliasNotice = ({ aliases }: Pick<Schemas['Provider'], 'aliases'>) =>
  aliases.length > 0 && (
    <Notice tone="warn">
      No alias may name this provider any more, but it has: {aliases.join(', ')}. First select Point alias on
      the page of another provider.
    </Notice>
  );
