import { NativeSelect, UnstyledButton } from '@mantine/core';
import type { Schemas } from '../../api/client';
import type { CLUSTER_FILTERS } from '../../api/clusters';
import { SelectorFilter } from '../../ui/lists/label-filter';
import { Search } from '../../ui/lists/search';
import { Glyph, toneOf } from '../../ui/state';
import { displayLabel, grouped } from '../../ui/format';
import { VERSION_FILTERS } from './running-version';
import classes from './cluster-filter.module.css';

type Filter = (typeof CLUSTER_FILTERS)[number];

interface ClusterFilterProps {
  readonly summary: Schemas['ClusterSummary'] | undefined;
  readonly chosen: Readonly<Partial<Record<Filter, string>>>;
  readonly choose: (change: Partial<Record<Filter, string | undefined>>) => void;
}

export function ClusterFilter({ summary, chosen, choose }: ClusterFilterProps) {
  const { verdicts = [], total } = summary ?? {};
  return (
    <div className={classes.filter} role="search">
      <Search
        className={classes.search}
        label="Name"
        placeholder="Name   /"
        text={chosen.search ?? ''}
        set={(search) => choose({ search })}
      />
      <SelectorFilter text={chosen.labelSelector} set={(labelSelector) => choose({ labelSelector })} />
      <div className={classes.states} role="group" aria-label="Health">
        <Choice
          label="All"
          count={total}
          isOn={chosen.verdict === undefined && chosen.state === undefined}
          press={() => choose({ verdict: undefined, state: undefined })}
        />
        {verdicts.map(({ value, count }) => (
          <Choice
            key={value}
            label={displayLabel(value)}
            count={count}
            isOn={chosen.verdict?.split(',').includes(value) ?? false}
            press={() => choose({ verdict: chosen.verdict === value ? undefined : value })}
          />
        ))}
        {/* A saved view or a link may still filter by state. */}
        {chosen.state !== undefined && (
          <Choice label={chosen.state} count={undefined} isOn press={() => choose({ state: undefined })} />
        )}
      </div>
      {/* A saved view or a link may filter by the wanted version. */}
      {VERSION_FILTERS.filter(({ field, isWanted }) => !isWanted || chosen[field] !== undefined).map(
        ({ name, field }) => (
          <Version
            key={field}
            name={name}
            versions={summary?.[`${field}s`] ?? []}
            value={chosen[field]}
            choose={(version) => choose({ [field]: version })}
          />
        ),
      )}
    </div>
  );
}

function Choice({
  label,
  count,
  isOn,
  press,
}: {
  label: string;
  count: number | undefined;
  isOn: boolean;
  press: () => void;
}) {
  return (
    <UnstyledButton className={classes.choice} aria-pressed={isOn} onClick={press}>
      {label !== 'All' && <Glyph tone={toneOf(label)} size={13} />}
      {label}
      <span className="q-number q-dim">{count !== undefined && grouped(count)}</span>
    </UnstyledButton>
  );
}

function Version({
  name,
  versions,
  value = '',
  choose,
}: {
  name: string;
  versions: Schemas['ClusterSummary']['talosVersions'];
  value: string | undefined;
  choose: (version: string | undefined) => void;
}) {
  return versions.length < 2 && value === '' ? null : (
    <NativeSelect
      aria-label={`${name} version`}
      value={value}
      onChange={(event) => choose(event.currentTarget.value || undefined)}
      data={[
        { value: '', label: `${name}: any` },
        ...versions.map((version) => ({
          value: version.value,
          label: `${name} ${version.value} (${version.count})`,
        })),
        // Keep the selected version as an option even if no cluster runs it.
        ...(value === '' || versions.some((version) => version.value === value)
          ? []
          : [{ value, label: `${name} ${value} (0)` }]),
      ]}
    />
  );
}
