/** Taints as kubectl writes them: `key=value:Effect` or `key:Effect`. A template has `key: value:Effect` or `key: Effect`. */
import { labelsOf } from '../machines/labels';

type Taints = Readonly<Record<string, string>>;

export const describeTaints = (taints: Taints): string[] =>
  Object.entries(taints).map(([key, rest]) =>
    /^[^:]+:/.test(rest) ? `${key}=${rest}` : `${key}:${rest.replace(/^:/, '')}`,
  );

export const readTaints = (typed: readonly string[]): Taints =>
  labelsOf(typed.map((taint) => taint.replace(/^([^=:]+):/, '$1=')));
