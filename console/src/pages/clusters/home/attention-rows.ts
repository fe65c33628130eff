/** Chooses the one problem, and the one advice, that Home shows for each cluster. */
import type { Schemas } from '../../../api/client';
import type { Cluster } from '../../../api/clusters';
import { displayLabel } from '../../../ui/format';
import { isIncident, type Verdict } from '../../../api/verdict';

type Judged = Pick<Cluster, 'name' | 'verdict'>;
type Stuck = Schemas['StuckObject'];

export interface AttentionRow {
  readonly cluster: string;
  /** Set if the verdict is the problem. */
  readonly verdict?: Verdict;
  readonly problem: string;
  readonly advice: string;
  readonly since: string | null;
}

/** The verdict comes before lost workers, and those before stuck objects. */
export function attentionRows(clusters: readonly Judged[], stuck: readonly Stuck[]): AttentionRow[] {
  const rows = [
    ...clusters.flatMap(incidentRow),
    ...clusters.flatMap(lossRow),
    ...stuck.map((one) => stuckRow(one, stuck)),
  ];
  return rows.filter((row) => row === rows.find(({ cluster }) => cluster === row.cluster));
}

function incidentRow({ name, verdict }: Judged): AttentionRow[] {
  const { status, message, next, since, planned } = verdict;
  const problem = `${displayLabel(status)}: ${message}`;
  return isIncident(verdict) && !planned ? [{ cluster: name, verdict, problem, advice: next, since }] : [];
}

function lossRow({ name, verdict }: Judged): AttentionRow[] {
  const loss = verdict.workers?.loss;
  return loss ? [{ cluster: name, problem: loss.message, advice: loss.next, since: null }] : [];
}

function stuckRow(
  { cluster, kind, name, message, action, since }: Stuck,
  all: readonly Stuck[],
): AttentionRow {
  const subject = kind === 'Cluster' ? 'Stuck' : `${displayLabel(kind)} ${name} is stuck`;
  const others = all.filter((other) => other.cluster === cluster).length - 1;
  const more = others === 0 ? '' : ` (and ${others} more)`;
  return { cluster, problem: `${subject}: ${message}${more}`, advice: action, since };
}
