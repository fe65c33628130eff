import { resizeSpec, type ScaleRequest } from '../../domain/clusters/resize-spec';
import { DomainError } from '../../domain/shared/errors';
import type { Revision } from './stored-template';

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
  return Object.assign(revise, { isResize: input.size !== undefined, removeFirst: input.remove });
}
