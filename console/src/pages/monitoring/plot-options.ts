/** The uPlot options of a chart. A canvas cannot use CSS variables, so colors are read at each draw. */
import uPlot from 'uplot';
import type { ClusterMetrics } from '../../api/monitoring';
import type { Tone } from '../../ui/state';
import type { ChartSpec } from './charts';

export const PLOT_HEIGHT = 140;

const color = (name: string) => (): string =>
  getComputedStyle(document.documentElement).getPropertyValue(name);
const INK = color('--mantine-color-text');
const DIM = color('--mantine-color-dimmed');
/** A translucent color that suits both color schemes. */
const WASH = 'rgb(135 142 154 / 14%)';
const AXIS = { stroke: DIM, font: '11px "Inter Variable", sans-serif', ticks: { show: false } };

export function plotOptions(
  { lines, unit, top, steps }: ChartSpec,
  { markers }: ClusterMetrics,
  isUtc: boolean,
  onHover: (index: number | undefined) => void,
): Omit<uPlot.Options, 'width'> {
  return {
    height: PLOT_HEIGHT,
    padding: [8, 14, 0, 0],
    ...(isUtc && { tzDate: (seconds: number) => uPlot.tzDate(new Date(seconds * 1000), 'Etc/UTC') }),
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: 'monitoring' } },
    scales: { y: { range: (_plot, _min, max) => [0, Math.max(max, top) * 1.05] } },
    axes: [
      {
        ...AXIS,
        size: 24,
        space: 56,
        grid: { show: false },
        values: [
          [86_400, '{MMM} {D}'],
          [1, '{HH}:{mm}'],
        ],
      },
      {
        ...AXIS,
        size: 56,
        space: 26,
        grid: { stroke: color('--q-line'), width: 1 },
        values: (_plot, ticks) => ticks.map(unit),
        ...(steps && { incrs: steps }),
      },
    ],
    series: [
      {},
      ...lines.map((_, index) => ({
        width: 1.5,
        ...(index === 0 && { fill: WASH }),
        stroke: index === 0 ? INK : DIM,
        dash: index === 0 ? [] : [4 * devicePixelRatio, 3 * devicePixelRatio],
        points: { show: false, size: 4, fill: INK, filter: isolatedPoints },
      })),
    ],
    hooks: {
      draw: [(plot) => drawMarkers(plot, markers)],
      setCursor: [({ cursor }) => onHover(cursor.idx ?? undefined)],
    },
  };
}

/** A sample between two gaps has no line, so it gets a dot. */
function isolatedPoints({ data }: uPlot, series: number): number[] {
  const known = Array.from<unknown>(data[series] ?? []).map((value) => value !== null);
  return known.flatMap((isKnown, at) =>
    isKnown && known[at - 1] !== true && known[at + 1] !== true ? [at] : [],
  );
}

export const markerTone = (kind: string): Tone => (kind === 'repair' ? 'warn' : 'busy');

function drawMarkers(plot: uPlot, markers: ClusterMetrics['markers']): void {
  const { ctx, bbox } = plot;
  ctx.save();
  for (const { at, kind } of markers) {
    // The axis ends at the start of the current step.
    const x = Math.min(plot.valToPos(Date.parse(at) / 1000, 'x', true), bbox.left + bbox.width);
    ctx.fillStyle = color(`--q-${markerTone(kind)}`)();
    ctx.fillRect(Math.round(x), bbox.top, devicePixelRatio, bbox.height);
  }
  ctx.restore();
}
