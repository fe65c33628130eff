import { useComputedColorScheme } from '@mantine/core';
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import classes from './monitoring.module.css';
import { useEffect, useRef, useState } from 'react';
import type { ClusterMetrics } from '../../api/monitoring';
import { usePreferences } from '../../theme/preferences';
import { Moment } from '../../ui/time';
import type { ChartSpec } from './charts';
import { PLOT_HEIGHT, plotOptions } from './plot-options';

/** A time series. The legend shows the current values, or those under the pointer. */
export function Chart({ spec, metrics }: { spec: ChartSpec; metrics: ClusterMetrics }) {
  const frame = useRef<HTMLDivElement>(null);
  const [hovered, setHovered] = useState<number>();
  const scheme = useComputedColorScheme();
  const { clock } = usePreferences();
  const { title, unit, lines } = spec;
  const { series, times, current } = metrics;
  const hasData = lines.some(([metric]) => series[metric].some((value) => value !== null));

  useEffect(() => {
    const element = frame.current;
    if (element === null) {
      return;
    }
    const plot = new uPlot(
      { ...plotOptions(spec, metrics, clock === 'utc', setHovered), width: element.clientWidth },
      [
        metrics.times.map((at) => Date.parse(at) / 1000),
        ...spec.lines.map(([metric]) => metrics.series[metric]),
      ],
      element,
    );
    const observer = new ResizeObserver(() =>
      plot.setSize({ width: element.clientWidth, height: PLOT_HEIGHT }),
    );
    observer.observe(element);
    return () => {
      observer.disconnect();
      plot.destroy();
    };
  }, [spec, metrics, clock, scheme]);

  const now = { ...current, availability: current.available === null ? null : Number(current.available) };
  const hoveredAt = times[hovered ?? -1];
  return (
    <div className={classes.chart}>
      <div className={classes.chartHead}>
        <h3>{title}</h3>
        {hoveredAt !== undefined && <Moment at={hoveredAt} />}
      </div>
      <ul className={classes.legend}>
        {lines.map(([metric, label]) => (
          <li key={metric}>
            {label} <strong>{unit(hovered === undefined ? now[metric] : series[metric][hovered])}</strong>
          </li>
        ))}
      </ul>
      {hasData ? (
        <div ref={frame} role="img" aria-label={describe(spec, metrics)} className={classes.plot} />
      ) : (
        <p className={classes.noData}>No data in this range</p>
      )}
    </div>
  );
}

function describe({ title, lines, unit }: ChartSpec, { series }: ClusterMetrics): string {
  const parts = lines.map(([metric, label]) => {
    const known = series[metric].filter((value) => value !== null).sort((a, b) => a - b);
    return `${label}: lowest ${unit(known[0])}, peak ${unit(known.at(-1))}`;
  });
  return [title, ...parts].join('. ');
}
