/** Words the errors of a generated template in terms of the request fields or flags that it was generated from. */

/** A path in the template, the name under which the user sets it, and the value. An input without a value was not given. */
export type NamedInput = readonly [path: string, name: string, value: unknown];

interface Located {
  readonly path: string;
  readonly file?: string;
  readonly line?: number;
  readonly column?: number;
  readonly field?: string;
}

export const TEMPLATE_PATHS = {
  name: 'Cluster.name',
  labels: 'Cluster.labels',
  ttl: 'Cluster.ttl',
  talos: 'Cluster.talos',
  kubernetes: 'Cluster.kubernetes.version',
  size: 'ControlPlane.managed.size',
  serviceAddresses: 'Cluster.features.serviceAddresses',
} as const;

export const classPath = (pool: string, field: 'name' | 'size' | 'autoscale'): string =>
  `Workers[${pool}].machineClass.${field}`;

const isWithin = (path: string, parent: string): boolean =>
  path.startsWith(parent) && /^($|[.[:])/.test(path.slice(parent.length));

/** Removes each violation's place, which the user has never seen, and sets `field` if one of the inputs caused it. */
export function nameInputs<T extends Located>(violations: readonly T[], inputs: readonly NamedInput[]): T[] {
  // The longest path wins, because the label `tier` is also a prefix of the label `tier.example.com/zone`.
  const given = inputs.filter(([, , value]) => value !== undefined).sort(([a], [b]) => b.length - a.length);
  return violations.map(({ file: _file, line: _line, column: _column, field: _field, ...violation }) => {
    const [, field] = given.find(([path]) => isWithin(violation.path, path)) ?? [];
    return { ...violation, ...(field !== undefined && { field }) } as T;
  });
}
