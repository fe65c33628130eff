import { resizeSpec, type ScaleRequest } from '../../domain/cluster/resize-spec';
import { DomainError } from '../../domain/shared/errors';
import type { Revision } from './stored-template';

/** Applies requested sizes to a cluster spec. Throws CHANGE_REFUSED, listing every set that cannot be scaled. */
export const withSizes =
  (input: ScaleRequest): Revision =>
  (before) => {
    const { spec, violations } = resizeSpec(before, input);
    if (violations.length > 0) {
      const message = 'the change was refused; nothing was changed';
      throw new DomainError('refused', 'CHANGE_REFUSED', message, { violations });
    }
    return spec;
  };
