import { Button, NativeSelect, TextInput } from '@mantine/core';
import { useTypedFilter } from '../../ui/lists/use-typed-filter';
import { Notice } from '../../ui/notice';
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

interface TextFilterProps {
  readonly label: string;
  readonly text: string | undefined;
  readonly set: (text: string) => void;
}

function TextFilter({ label, text = '', set }: TextFilterProps) {
  const [typed, change] = useTypedFilter(text, set);
  return <TextInput label={label} value={typed} onChange={({ target }) => change(target.value)} />;
}
