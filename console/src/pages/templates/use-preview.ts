import { useDebouncedValue } from '@mantine/hooks';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { asProblem, type Violation, formatViolation } from '../../api/problem';
import { previewQuery, type Draft, type Preview } from '../../api/templates';

export interface Validation {
  /** The preview is undefined while loading, or if the template is invalid. */
  readonly preview: Preview | undefined;
  readonly isPending: boolean;
  readonly violations: readonly Violation[];
  readonly warnings: readonly Violation[];
  /** An error other than a validation failure. */
  readonly error: Error | null;
  readonly retry?: () => unknown;
}

const NOTHING: Validation = {
  preview: undefined,
  isPending: false,
  violations: [],
  warnings: [],
  error: null,
};

/** Validates the draft on the server as the user types, and when the cluster's generation changes. */
export function usePreview(tenant: string, draft: Draft, enabled: boolean, generation = 0): Validation {
  const [settled] = useDebouncedValue(draft, 300);
  const { data, error, isPlaceholderData, refetch } = useQuery({
    ...previewQuery(tenant, settled, generation),
    enabled: enabled && settled.template.trim() !== '',
    placeholderData: keepPreviousData,
  });
  if (!enabled) {
    return NOTHING;
  }
  const isCurrent = settled === draft && !isPlaceholderData;
  if (error !== null) {
    const { violations } = asProblem(error);
    return { ...NOTHING, violations, error: violations.length > 0 ? null : error, retry: refetch };
  }
  const { violations, warnings } = data ?? NOTHING;
  const preview = isCurrent ? data : undefined;
  return {
    preview,
    isPending: preview === undefined && violations.length === 0,
    violations,
    warnings,
    error,
  };
}

/** A refused change has a preview too, but no token. */
export const syncable = (preview: Preview | undefined): Preview | undefined =>
  typeof preview?.token === 'string' ? preview : undefined;

/** A cluster's own page changes no other cluster, and creates none. */
export function onlyFor(cluster: string, validation: Validation): Validation {
  const named = validation.preview?.cluster ?? cluster;
  if (named === cluster) {
    return validation;
  }
  const violation: Violation = {
    code: 'OTHER_CLUSTER',
    path: 'Cluster.name',
    reason: `This page changes only ${cluster}, but the template names ${named}.`,
    remedy: `Set the name back to ${cluster}. A cluster cannot be renamed; to create another, use New cluster.`,
  };
  return { ...NOTHING, violations: [violation] };
}

/** Returns a lookup of the error at or below a path of the template. */
export const faultIn =
  (violations: readonly Violation[]) =>
  (path: string): string | undefined => {
    const found = violations.find((one) => one.path.startsWith(path));
    return found && formatViolation(found);
  };
