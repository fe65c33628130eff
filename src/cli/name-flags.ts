/** Names the flag behind a request field that the server refused. */
import type { Command } from 'commander';
import { ApiError } from './api/read-problem';
import type { CliError } from './cli-error';

const FILTER_FLAGS = new Map([
  ['runningTalosVersion', 'talos'],
  ['runningKubernetesVersion', 'kubernetes'],
  ['verdict', 'health'],
  ['labelSelector', 'selector'],
]);

/** `--workers` stands for `workers`, and `--talos` for `talosVersion`. A field such as `ttlSeconds` keeps its unit. */
function flagOf(pointer: string, command: Command): string | undefined {
  const fields = pointer.startsWith('/') ? pointer.replace(/^\/query(?=\/)/, '').split('/') : [];
  // The parts between the first and the last can be names that the user chose.
  const names = [fields[1], fields.at(-1)].flatMap((field = '') => [
    field,
    field.replace(/Version$/, ''),
    FILTER_FLAGS.get(field),
  ]);
  return command.options.find((option) => {
    const name = option.attributeName();
    return names.includes(name) && command.getOptionValueSource(name) === 'cli';
  })?.long;
}

export function nameFlags(error: CliError, command: Command): CliError {
  if (!(error instanceof ApiError)) {
    return error;
  }
  return error.restate((violations) =>
    violations.map((violation) => {
      const field = flagOf(violation.path, command);
      return field === undefined ? violation : { ...violation, field };
    }),
  );
}
