import { Checkbox, NativeSelect, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useParams, Link } from 'react-router';
import { logsQuery } from '../../api/monitoring';
import { useRefusals } from '../../api/permissions';
import { ReadState } from '../../ui/known';
import { Notice } from '../../ui/notice';
import { Empty } from '../../ui/page';
import { useUrlState } from '../../ui/use-url-state';
import { useCluster } from '../clusters/cluster-context';
import classes from './logs.module.css';

const COMPONENTS = [
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'cluster-autoscaler',
  'audit',
] as const;
const FOLLOW_MS = 3_000;

export function LogsPage() {
  const refused = useRefusals(useCluster().tenant)('logs', 'get');
  return refused === undefined ? (
    <Logs />
  ) : (
    <Empty title="You do not have permission to view logs">{refused}</Empty>
  );
}

function Logs() {
  const [state, setState] = useUrlState(['component']);
  const component = COMPONENTS.find((one) => one === state.component) ?? COMPONENTS[0];
  const { tenant, cluster = '' } = useParams();
  const [follows, setFollows] = useState(true);
  const [filter, setFilter] = useState('');
  const { data, error, refetch } = useQuery({
    ...logsQuery(useCluster(), { component }),
    refetchInterval: follows && FOLLOW_MS,
  });
  const lines = data?.lines
    .map((line, index) => ({ ...line, key: data.dropped + index }))
    .filter(({ machine, text }) => `${machine} ${text}`.toLowerCase().includes(filter.toLowerCase()));
  return (
    <>
      <div className={classes.toolbar}>
        <NativeSelect
          aria-label="Component"
          data={COMPONENTS}
          value={component}
          onChange={({ target }) => setState({ component: target.value })}
        />
        <TextInput
          aria-label="Filter lines"
          placeholder="Filter lines"
          value={filter}
          onChange={({ target }) => setFilter(target.value)}
        />
        <Checkbox label="Follow" checked={follows} onChange={({ target }) => setFollows(target.checked)} />
      </div>
      <ReadState of={{ data, error, refetch }} rows={8} />
      {data?.warnings.map((warning) => (
        <Notice key={warning} tone="warn">
          {warning}
        </Notice>
      ))}
      {component === 'audit' && data?.lines.length === 0 && tenant !== undefined && (
        <p>
          <Link to={`/t/${tenant}/clusters/${cluster}/settings`}>
            Turn the audit log on or off in the settings
          </Link>
        </p>
      )}
      {lines?.length === 0 && <Empty title={filter === '' ? 'No log lines' : 'No lines match the filter'} />}
      {data !== undefined && lines !== undefined && lines.length > 0 && (
        <div role="log" aria-live="off" aria-label={`${component} log`} tabIndex={0} className={classes.log}>
          <div>
            {lines.map(({ key, machine, text }) => (
              <div key={key} className={classes.line} data-level={/^[WEF](?=\d{4} )/.exec(text)?.[0]}>
                {data.machines.length > 1 && <span className="q-dim">{machine} </span>}
                {text}
              </div>
            ))}
          </div>
        </div>
      )}
    </>
  );
}
