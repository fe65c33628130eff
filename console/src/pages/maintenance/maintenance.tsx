import { useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { api, type Schemas } from '../../api/client';
import { maintenanceQuery } from '../../api/upgrades';
import { ReadState } from '../../ui/known';
import { Facts } from '../../ui/facts';
import { sentence } from '../../ui/format';
import { refusalOf } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Notice } from '../../ui/notice';
import { Section } from '../../ui/page';
import { Moment, TimedText } from '../../ui/time';
import { useCluster } from '../clusters/cluster-context';
import { ORDERS } from './upgrade-orders';
import { windowText } from './window-text';
import pageClasses from '../../ui/page.module.css';
import classes from '../clusters/cluster.module.css';
import { plannedWork } from './planned-work';

type View = Schemas['Maintenance'];

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}/maintenance';
const ACTIONS = {
  start: { label: 'Start now', text: 'Machines may restart at once, outside the maintenance window.' },
  postpone: { label: 'Postpone', text: 'The upgrade moves back by a week. It can be postponed only once.' },
  release: {
    label: 'Release',
    text: 'The change has failed on an earlier cluster, and may fail here too. This cluster still waits for its window.',
  },
} as const;

const versionOf = ({ version, follows }: View['talos']): string =>
  follows === null ? `${version}, pinned` : `${version}, follows v${follows}`;

export function Maintenance() {
  const { tenant, cluster } = useCluster();
  const { data, error, refetch } = useQuery(maintenanceQuery({ tenant, cluster }));
  if (data === undefined) {
    return <ReadState of={{ data, error, refetch }} />;
  }
  const work = plannedWork(data);
  const actions = [
    ...(work.length > 0 ? (['start', 'postpone'] as const) : []),
    ...(data.holds.some(({ cause }) => cause === 'failed') ? (['release'] as const) : []),
  ];
  return (
    <Section
      title="Maintenance"
      aside={<Link to={`/t/${tenant}/clusters/${cluster}/settings`}>Edit the window</Link>}
    >
      <Schedule maintenance={data} />
      {work.length + data.holds.length + data.warnings.length > 0 && (
        <div className={classes.summary}>
          {data.warnings.map((text) => (
            <Notice key={text} tone="warn">
              {sentence(text)}
            </Notice>
          ))}
          {work.map((text) => (
            <p key={text}>
              <TimedText text={sentence(text)} />
            </p>
          ))}
          {data.holds.map(({ cause, message }) => (
            <Notice key={message} tone={cause === 'failed' ? 'warn' : 'idle'}>
              {sentence(message)}
            </Notice>
          ))}
          {actions.length > 0 && (
            <div className={pageClasses.actions}>
              {actions.map((action) => (
                <ConfirmButton
                  key={action}
                  look="plain"
                  refused={refusalOf(data, `${action}-upgrade`)}
                  title={`${ACTIONS[action].label}: ${cluster}`}
                  label={ACTIONS[action].label}
                  act={() => api.POST(`${PATH}:${action}`, { params: { path: { tenant, cluster } } })}
                >
                  <p>{ACTIONS[action].text}</p>
                </ConfirmButton>
              ))}
            </div>
          )}
        </div>
      )}
    </Section>
  );
}

function Schedule({
  maintenance: { talos, kubernetes, window, upgradeOrder, override },
}: {
  maintenance: View;
}) {
  return (
    <Facts
      facts={{
        Talos: versionOf(talos),
        Kubernetes: versionOf(kubernetes),
        'Upgrade order': ORDERS[upgradeOrder][0],
        Window: windowText(window),
        Opens: window && (window.isOpen ? 'Open now' : <Moment at={window.opensAt} />),
        Closes: window && <Moment at={window.closesAt} />,
        'Overridden by an operator': override && (
          <>
            <Moment at={override.at} />: {override.reason}
          </>
        ),
      }}
    />
  );
}
