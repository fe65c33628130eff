import { ReadState } from '../../ui/known';
import list from '../../ui/lists/list.module.css';
import classes from './monitoring.module.css';
import { SegmentedControl } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { type ClusterMetrics, metricsQuery, type MetricsRange } from '../../api/monitoring';
import { Notice } from '../../ui/notice';
import { Empty, Section } from '../../ui/page';
import { Glyph, Tag } from '../../ui/state';
import { Age, formatDuration, TimedText } from '../../ui/time';
import { useUrlState } from '../../ui/use-url-state';
import { useCluster } from '../clusters/cluster-context';
import { Chart } from './chart';
import { CHARTS, exactPercent, percent, since } from './charts';
import { markerTone } from './plot-options';
import { toneOfVerdict } from '../../ui/verdict';

const RANGES: MetricsRange[] = ['15m', '1h', '6h', '24h', '7d', '30d'];

export function MonitoringPage() {
  const context = useCluster();
  const [state, setState] = useUrlState(['range']);
  const range = RANGES.find((one) => one === state.range) ?? '1h';
  const {
    data: metrics,
    error,
    refetch,
  } = useQuery({ ...metricsQuery(context, range), select: (all) => since(context.found.createdAt, all) });
  const readState = <ReadState of={{ data: metrics, error, refetch }} rows={8} />;
  if (metrics === undefined) {
    return readState;
  }
  if (metrics.availability.ratio === null) {
    return <Empty title="No metrics yet">Collection begins when the control plane is ready.</Empty>;
  }
  return (
    <>
      {readState}
      {metrics.verdict.status !== 'available' && (
        <Notice tone={toneOfVerdict(metrics.verdict)}>{metrics.verdict.message}</Notice>
      )}
      {metrics.current.available === null && (
        <Notice tone="warn">Quorate has collected no metrics from this cluster recently.</Notice>
      )}
      {metrics.advice.map(({ resource, message, size }) => (
        <Notice
          key={resource}
          tone="warn"
          action={
            size !== null &&
            context.found.allowedActions.includes('scale') && <Link to="../config">Edit template</Link>
          }
        >
          {message}
        </Notice>
      ))}
      <Summary metrics={metrics} />
      <div className={classes.toolbar}>
        <span className="q-dim">
          One point every {formatDuration(metrics.stepSeconds * 1000)}. Gaps are missing data; vertical lines
          are upgrades and repairs.
        </span>
        <SegmentedControl
          aria-label="Time range"
          size="xs"
          data={RANGES}
          value={range}
          onChange={(value) => setState({ range: value })}
        />
      </div>
      {Object.entries(CHARTS).map(([title, charts]) => (
        <Section key={title} title={title} framed={false}>
          <div className={classes.charts}>
            {charts.map((spec) => (
              <Chart key={spec.title} spec={spec} metrics={metrics} />
            ))}
          </div>
        </Section>
      ))}
      {metrics.markers.length > 0 && <Markers markers={metrics.markers} />}
    </>
  );
}

function Summary({ metrics: { availability, current } }: { metrics: ClusterMetrics }) {
  const { ratio, downSeconds, plannedDownSeconds, unknownSeconds } = availability;
  const planned = plannedDownSeconds > 0 ? ` (${formatDuration(plannedDownSeconds * 1000)} planned)` : '';
  const validSeconds = current.certificateValidSeconds;
  const tiles = [
    [
      '30-day availability',
      exactPercent(ratio),
      `${formatDuration(downSeconds * 1000)} down${planned}, ${formatDuration(unknownSeconds * 1000)} unknown. An outage that no probe saw is not counted.`,
    ],
    ['etcd quota used', percent(current.etcdQuotaRatio), 'etcd rejects writes at 100%'],
    [
      'Certificates valid for',
      validSeconds === null ? '–' : formatDuration(validSeconds * 1000),
      'CAs and API server certificates',
    ],
  ];
  return (
    <dl className={classes.tiles}>
      {tiles.map(([title, figure, note]) => (
        <div key={title}>
          <dt>{title}</dt>
          <dd className={classes.figure}>{figure}</dd>
          <dd className="q-dim">{note}</dd>
        </div>
      ))}
    </dl>
  );
}

function Markers({ markers }: Pick<ClusterMetrics, 'markers'>) {
  return (
    <Section title="Upgrades and repairs">
      <ul className={list.list}>
        {markers.map(({ at, kind, message }) => (
          <li key={at + message}>
            <Glyph tone={markerTone(kind)} />
            <div className={list.description}>
              <Tag tone={markerTone(kind)}>{kind}</Tag>
              <TimedText text={message} />
            </div>
            <span className="q-dim">
              <Age at={at} ago />
            </span>
          </li>
        ))}
      </ul>
    </Section>
  );
}
