/** Choosing a machine class, and what to do if there is none. */
import { NativeSelect, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { type ChangeEventHandler, type ReactNode, useId } from 'react';
import type { Schemas } from '../../api/client';
import { optionsQuery } from '../../api/templates';
import { usePrincipal } from '../../shell/session-gate';
import { shapeText } from '../../ui/format';

type MachineClass = Schemas['MachineClass'];

function describe(found: MachineClass): string {
  const { selector, quota } = found;
  if (selector !== null) {
    return 'Your own machines, selected by label';
  }
  return `${shapeText(found)}${quota === null ? '' : `. ${quota.used} of your ${quota.limit} are in use.`}`;
}

/** A role for some clusters can use the tenant's own classes, but cannot list them. */
export const useHasUnlistedClasses = (): boolean => Array.isArray(usePrincipal().clusters);

interface ClassSelectProps {
  readonly label: string;
  readonly classes: readonly MachineClass[];
  readonly value?: string;
  readonly onChange: ChangeEventHandler<HTMLInputElement | HTMLSelectElement>;
  readonly error?: ReactNode;
}

export function ClassSelect({ classes, ...select }: ClassSelectProps) {
  const suggestions = useId();
  const names = classes.map(({ name }) => name);
  const chosen = classes.find(({ name }) => name === select.value);
  if (useHasUnlistedClasses()) {
    return (
      <div>
        <TextInput
          {...select}
          required
          list={suggestions}
          description={chosen === undefined ? 'Type the name of a class of your tenant.' : describe(chosen)}
          inputWrapperOrder={['label', 'input', 'description', 'error']}
        />
        <datalist id={suggestions}>
          {names.map((name) => (
            <option key={name} value={name} />
          ))}
        </datalist>
      </div>
    );
  }
  return (
    <NativeSelect
      {...select}
      data={chosen === undefined ? [String(select.value), ...names] : names}
      description={chosen && describe(chosen)}
      inputWrapperOrder={['label', 'input', 'description', 'error']}
    />
  );
}

/** How a tenant gets a machine class on this installation. */
export function useClassHint(): { readonly text: string; readonly command?: string } {
  const { data } = useQuery(optionsQuery);
  if (data?.machineJoining === true) {
    return {
      text: 'Join your own machines, and create a class that selects them by label.',
      command: 'quorate machine-class create NAME --selector LABELS',
    };
  }
  return data?.tenantProviders === true
    ? {
        text: 'Create a class on a provider of your own, or ask your platform operator to offer one.',
        command: 'quorate machine-class create NAME --provider PROVIDER',
      }
    : { text: 'Ask your platform operator to offer one.' };
}

/** The class to preselect. Like the CLI, it prefers the smallest one that the platform offers. */
export const defaultClassOf = (classes: readonly MachineClass[]): MachineClass | undefined =>
  classes.toSorted(
    (a, b) => Number(isOffered(b)) - Number(isOffered(a)) || a.memoryBytes - b.memoryBytes || a.cpus - b.cpus,
  )[0];

const isOffered = ({ quota }: MachineClass): boolean => quota !== null && quota.limit > 0;
