import { Button, NativeSelect, TextInput } from '@mantine/core';
import { asProblem, fieldOf } from '../../api/problem';
import { labelOfField } from '../../ui/format';
import { useTypedFilter } from '../../ui/lists/use-typed-filter';
import { Notice } from '../../ui/notice';
import { Empty } from '../../ui/page';
import { fieldSentence } from '../../ui/problem-notice';
import { useShowsError } from '../../ui/shown-errors';
import classes from './audit.module.css';

export const FILTERS = ['actor', 'action', 'object', 'outcome', 'reads', 'session'] as const;

type Values = Partial<Record<(typeof FILTERS)[number], string | undefined>>;

const SHOWN = [
  { value: '', label: 'Changes and denials' },
  { value: 'shown', label: 'Reads too' },
];

export function AuditFilters({ values, set }: { values: Values; set: (change: Values) => void }) {
  return (
    <>
      <div className={classes.filter} role="search">
        <TextFilter label="Actor" text={values.actor} set={(actor) => set({ actor })} />
        <TextFilter label="Action" text={values.action} set={(action) => set({ action })} />
        <TextFilter label="Resource" text={values.object} set={(object) => set({ object })} />
        <NativeSelect
          label="Outcome"
          value={values.outcome ?? ''}
          onChange={({ target }) => set({ outcome: target.value })}
          data={[{ value: '', label: 'any' }, 'allowed', 'denied', 'failed']}
        />
        <NativeSelect
          label="Show"
          value={values.reads ?? ''}
          onChange={({ target }) => set({ reads: target.value })}
          data={SHOWN}
        />
      </div>
      {values.session !== undefined && (
        <Notice
          tone="idle"
          action={
            <Button variant="default" size="xs" onClick={() => set({ session: undefined })}>
              Show the whole log
            </Button>
          }
        >
          These entries belong to one support session.
        </Notice>
      )}
    </>
  );
}

export const isRefusedFilter = (error: Error | null): error is Error =>
  error !== null && asProblem(error).violations.some(fieldOf);

/** Every name is refused until it is typed to its end, so this is no alert. */
export function RefusedFilters({ error }: { error: Error }) {
  useShowsError(error);
  const sentences = asProblem(error).violations.map((violation) => {
    const field = fieldOf(violation) ?? '';
    return fieldSentence(field === 'object' ? 'Resource' : labelOfField(field), violation);
  });
  return <Empty title="No entry can match these filters">{sentences.join(' ')}</Empty>;
}

interface TextFilterProps {
  readonly label: string;
  readonly text: string | undefined;
  readonly set: (text: string) => void;
}

function TextFilter({ label, text = '', set }: TextFilterProps) {
  const [typed, change] = useTypedFilter(text, set);
  return <TextInput label={label} value={typed} onChange={({ target }) => change(target.value)} />;
}
