import { useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import type { Schemas } from '../../api/client';
import { maintenanceQuery } from '../../api/upgrades';
import { ReadState } from '../../ui/known';
import { Facts } from '../../ui/facts';
import { sentence } from '../../ui/format';
import { refusalOf } from '../../ui/forms/action-button';
import { Notice } from '../../ui/notice';
import { Section } from '../../ui/page';
import { Moment, TimedText } from '../../ui/time';
import { useCluster } from '../clusters/cluster-context';
import { MaintenanceButton } from './maintenance-button';
import { ORDERS } from './upgrade-orders';
import { windowText } from './window-text';
import pageClasses from '../../ui/page.module.css';
import classes from '../clusters/cluster.module.css';
import { plannedWork } from './planned-work';

type View = Schemas['Maintenance'];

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
      aside={
        <Link to={`/t/${tenant}/clusters/${cluster}/settings`}>Edit the window or automatic patches</Link>
      }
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
                <MaintenanceButton
                  key={action}
                  action={action}
                  look="plain"
                  refused={refusalOf(data, `${action}-upgrade`)}
                />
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
