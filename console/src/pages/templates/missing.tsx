/** Prompts for the missing files, machine classes and machines that a template references. */
import { Button, FileButton, NativeSelect } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { rowsOf } from '../../api/paging';
import { missingOf } from '../../api/problem';
import { optionsQuery, type Draft } from '../../api/templates';
import { ownMachinesQuery } from '../../api/tenant';
import { derived, Known } from '../../ui/known';
import { Notice } from '../../ui/notice';
import { matchFiles } from './match-files';
import { MissingClass } from './missing-class';
import { readField, writeValue, type Place } from './template-text';
import type { Validation } from './use-preview';
import classes from './template.module.css';

interface MissingProps {
  readonly tenant: string;
  readonly draft: Draft;
  readonly write: (draft: Draft) => void;
  readonly validation: Validation;
}

export function Missing({ tenant, draft, write, validation }: MissingProps) {
  const files = missingOf(validation.violations, 'FILE_MISSING');
  const machines = missingOf(validation.warnings, 'MACHINE_AWAITED');
  return (
    <>
      {files.length > 0 && (
        <MissingFiles names={files} add={(more) => write({ ...draft, files: { ...draft.files, ...more } })} />
      )}
      {missingOf(validation.violations, 'MACHINE_CLASS_UNKNOWN').map((name) => (
        <MissingClass key={name} tenant={tenant} name={name} />
      ))}
      {validation.violations.some(({ code }) => code === 'MACHINE_CLASS_FOR_WORKERS') && (
        <ManagedInstead text={draft.template} setText={(template) => write({ ...draft, template })} />
      )}
      {machines.length > 0 && (
        <MissingMachines
          tenant={tenant}
          ids={machines}
          isNamed={(id) => draft.template.includes(id)}
          // Replace every occurrence: the ID may also appear in a Machine document.
          replace={(id, by) => write({ ...draft, template: draft.template.replaceAll(id, by) })}
        />
      )}
    </>
  );
}

/** The platform offers its classes only for workers, so a control plane with such a class must become managed. */
function ManagedInstead({ text, setText }: { text: string; setText: (text: string) => void }) {
  const { data: options } = useQuery(optionsQuery);
  const at = (...path: string[]): Place => ({ kind: 'ControlPlane', path });
  const count = Number(readField(text, at('machineClass', 'size')));
  const size = options?.sizes.find(({ machines }) => machines >= count) ?? options?.sizes.at(-1);
  if (size === undefined) {
    return null;
  }
  const managed = writeValue(writeValue(text, at('machineClass'), undefined), at('managed'), {
    enabled: true,
    size: size.name,
  });
  return (
    <Notice
      tone="warn"
      action={<Button onClick={() => setText(managed)}>Use a managed control plane</Button>}
    >
      <strong>This control plane needs a machine class of your own</strong>
      <p>Choose one in the form, or let the platform run the control plane, with size {size.name}.</p>
    </Notice>
  );
}

/** The server does not read `file:` paths, so the user uploads or types the contents. */
function MissingFiles({ names, add }: { names: readonly string[]; add: (files: Draft['files']) => void }) {
  const [unmatched, setUnmatched] = useState<readonly string[]>([]);
  const take = async (chosen: readonly File[]): Promise<void> => {
    const { found, others } = matchFiles(names, chosen);
    setUnmatched(others.map(({ name }) => name));
    const read = found.map(async ([name, file]) => [name, await file.text()] as const);
    add(Object.fromEntries(await Promise.all(read)));
  };
  return (
    <Notice
      tone="warn"
      action={
        <FileButton multiple onChange={(files) => void take(files)}>
          {({ onClick }) => <Button onClick={onClick}>Choose files…</Button>}
        </FileButton>
      }
    >
      <strong>The template references missing files</strong>
      <p>Upload {names.join(', ')}, or select each file above the editor and enter its contents.</p>
      {unmatched.length > 0 && <p>Not referenced by the template: {unmatched.join(', ')}.</p>}
    </Notice>
  );
}

function MissingMachines({
  tenant,
  ids,
  isNamed,
  replace,
}: {
  tenant: string;
  ids: readonly string[];
  isNamed: (id: string) => boolean;
  replace: (id: string, by: string) => void;
}) {
  const machines = useInfiniteQuery(ownMachinesQuery(tenant, { free: 'true' }));
  const { data: options } = useQuery(optionsQuery);
  const available = derived(machines, (data) => rowsOf(data).filter(({ id }) => !isNamed(id)));
  return (
    <Notice tone="warn">
      <strong>Some machines are not available</strong>
      <p>The cluster will wait for them, or you can select other machines.</p>
      <Known of={available} rows={1}>
        {(free) =>
          free.length === 0 ? (
            <p>
              No machines are available. They appear here when your provider discovers them
              {options?.machineJoining === true && ', or when they join with a token'}.
            </p>
          ) : (
            <div className={classes.pair}>
              {ids.map((id) => (
                <NativeSelect
                  key={id}
                  label={`Replacement for ${id}`}
                  value=""
                  onChange={(event) => replace(id, event.currentTarget.value)}
                  data={[
                    { value: '', label: 'Wait for this machine' },
                    ...free.map((machine) => ({ value: machine.id, label: machine.hostname ?? machine.id })),
                  ]}
                />
              ))}
            </div>
          )
        }
      </Known>
    </Notice>
  );
}
