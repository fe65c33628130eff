import type { Schemas } from '../../api/client';
import { labelsText } from '../machines/labels';

type Labelled = Pick<Schemas['Usage']['totals'][number], 'clusterLabels'>;

/** The column of a report that is split by cluster labels. */
export const labelCells = (keys: string | undefined): Record<string, (row: Labelled) => string> =>
  keys === undefined
    ? {}
    : { 'Cluster labels': ({ clusterLabels = {} }) => labelsText(clusterLabels) || 'None' };
