/** Groups the reconciler's blocked, waiting and next steps into one row for each machine or other subject. */
import type { Schemas } from '../../api/client';
import { displayLabel } from '../../ui/format';
import type { Tone } from '../../ui/state';

export interface StatusRow {
  readonly subject: string;
  readonly kind: keyof typeof TONES;
  readonly tone: Tone;
  readonly texts: readonly string[];
}

/** A row has the first of these kinds that any of its lines has. */
const TONES = { next: 'busy', blocked: 'warn', waiting: 'idle', planned: 'idle' } as const;

type Explained = Pick<Schemas['Explain'], 'next' | 'refused' | 'waiting'> & {
  readonly maintenance: { readonly planned: readonly { readonly message: string }[] };
};
type Machine = Pick<Schemas['ClusterMachine'], 'name' | 'message'>;

/** An unhealthy machine among `notYours` shows only its problem, because the reader cannot act on it. */
export function statusRows(explain: Explained, notYours: readonly Machine[]): StatusRow[] {
  const line = (kind: StatusRow['kind'], subject: string, text: string) => ({ kind, subject, text });
  const lines = [
    ...explain.next.map(({ type, target, because }) =>
      line('next', target, `${displayLabel(type)}: ${because}`),
    ),
    ...explain.refused.map((refusal) => line('blocked', refusal.target, describeRefusal(refusal))),
    ...explain.waiting.map(({ on, message }) => line('waiting', on, message)),
    ...explain.maintenance.planned.map(({ message }) => line('planned', 'Upgrade', message)),
  ];
  return [...new Set(lines.map(({ subject }) => subject))].map((subject) => {
    const own = lines.filter((one) => one.subject === subject);
    const problem = notYours.find(({ name, message }) => name === subject && message !== '')?.message;
    const kind = problem === undefined ? (own[0]?.kind ?? 'waiting') : 'waiting';
    const texts =
      problem === undefined
        ? [...new Set(own.map(({ text }) => text))]
        : [`${problem}; the platform runs this machine`];
    return { subject, kind, tone: TONES[kind], texts };
  });
}

function describeRefusal({ action, reason, arithmetic = {} }: Explained['refused'][number]): string {
  const numbers = Object.entries(arithmetic).flatMap(([name, value]) =>
    typeof value === 'object' ? [] : `${displayLabel(name)} ${value as string}`,
  );
  const text = `${action === 'Remediate' ? 'Replacement' : displayLabel(action)} is blocked: ${displayLabel(reason)}`;
  return numbers.length === 0 ? text : `${text} (${numbers.join(', ')})`;
}
