import { stringify } from 'yaml';
import { usageError } from '../../cli-error';
import { readStarters } from '../../package-files';
import type { Session } from '../session';

export interface InitFlags {
  readonly name?: string;
  readonly list?: boolean;
}

export function init({ terminal }: Session, starter: string = 'managed-xs', { name, list }: InitFlags): void {
  const templates = new Map(Object.entries(readStarters()));
  const starters = [...templates.keys()];
  if (list === true) {
    terminal.out(`${starters.join('\n')}\n`);
    return;
  }
  const template = templates.get(starter);
  if (template === undefined) {
    throw usageError(`unknown starter template ${starter}`, `use one of ${starters.join(', ')}`);
  }
  terminal.out(name === undefined ? template : rename(template, name));
}

/** Sets the cluster name in a starter template. Every starter template begins with its Cluster document. */
function rename(template: string, name: string): string {
  if (!/^[\w-]+$/.test(name)) {
    throw usageError(`--name ${name} is not a valid cluster name`, 'use letters, digits, - and _');
  }
  return template.replace(/^name: \S+/m, stringify({ name }, { compat: 'yaml-1.1' }).trimEnd());
}
