import { resizeSpec, type ScaleRequest } from '../../domain/clusters/resize-spec';
import { DomainError } from '../../domain/shared/errors';
import type { Revision } from './stored-template';
import { classPath, TEMPLATE_PATHS, type NamedInput } from '../../domain/shared/name-inputs';

/** Applies requested sizes to a cluster spec. Throws CHANGE_REFUSED, listing every set that cannot be scaled. */
export function withSizes(
  input: ScaleRequest & { readonly remove?: readonly string[] | undefined },
): Revision {
  const revise: Revision = (before, sizes) => {
    const { spec, violations } = resizeSpec(before, input, sizes);
    if (violations.length > 0) {
      const message = 'the change was refused; nothing was changed';
      throw new DomainError('refused', 'CHANGE_REFUSED', message, { violations });
    }
    return spec;
  };
  const inputs: NamedInput[] = [
    [TEMPLATE_PATHS.size, 'size', input.size],
    [TEMPLATE_PATHS.serviceAddresses, 'serviceAddresses', input.serviceAddresses],
    ...Object.entries(input.machines ?? {}).map(([pool, count]): NamedInput => [
      classPath(pool, 'size'),
      `machines.${pool}`,
      count,
    ]),
    ...Object.entries(input.autoscale ?? {}).map(([pool, range]): NamedInput => [
      classPath(pool, 'autoscale'),
      `autoscale.${pool}`,
      range,
    ]),
  ];
  return Object.assign(revise, {
    inputs,
    isScaling: true,
    isResize: input.size !== undefined,
    removeFirst: input.remove,
  });
}
