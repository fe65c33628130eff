import { useCallback, type ChangeEvent } from 'react';
import { Checkbox, TextInput } from '@mantine/core';
import { useCluster } from '../../clusters/cluster-context';
import { poolNames, readField, writeValue, type Place } from '../template-text';
import { ClassField, NodeFields } from '../worker-fields';
import { EditSetting } from './edit-setting';
import type { SettingProps } from './setting-fields';
import classes from '../template.module.css';

/** Edits a pool's machine class, the labels and taints of its Nodes, and its repair policy. */
export function EditPool({ name, refused }: { name: string; refused: string | undefined }) {
  const { tenant } = useCluster();
  const fields = useCallback(
    (props: SettingProps) => {
      const index = poolNames(props.text).indexOf(name);
      const error = props.fault(`Workers[${name}].machineClass`);
      return (
        <>
          <ClassField {...props} tenant={tenant} set={{ kind: 'Workers', index }} error={error} />
          <NodeFields {...props} index={index} name={name} />
          <RepairFields {...props} index={index} name={name} />
        </>
      );
    },
    [tenant, name],
  );
  return <EditSetting look="row" title={`Pool ${name}`} fields={fields} refused={refused} />;
}

function RepairFields({ text, setText, fault, index, name }: SettingProps & { index: number; name: string }) {
  const placeOf = (field: string): Place => ({ kind: 'Workers', index, path: ['repair', field] });
  const write = (field: string, value: unknown): void => setText(writeValue(text, placeOf(field), value));
  const input = (field: string) => ({
    value: readField(text, placeOf(field)) ?? '',
    onChange: ({ target: { value } }: ChangeEvent<HTMLInputElement>) =>
      write(field, /^\d+$/.test(value) ? Number(value) : value || undefined),
    error: fault(`Workers[${name}].repair.${field}`),
  });
  return (
    <>
      <Checkbox
        label="Repair or replace unhealthy workers"
        checked={readField(text, placeOf('enabled')) !== 'false'}
        onChange={({ target }) => write('enabled', target.checked ? undefined : false)}
      />
      <div className={classes.pair}>
        <TextInput
          label="Unhealthy for"
          description="Such as 10m. Empty is the default."
          {...input('after')}
        />
        <TextInput
          label="Most unhealthy workers"
          description="Above it, only lost workers are replaced."
          placeholder="40%"
          {...input('maxUnhealthy')}
        />
      </div>
    </>
  );
}
