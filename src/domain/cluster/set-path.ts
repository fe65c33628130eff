import type { MachineSetSpec } from './cluster-spec';

/** A set's path in violations: its template document. */
export const setPath = ({ role, name }: Pick<MachineSetSpec, 'role' | 'name'>): string =>
  role === 'control-plane' ? 'ControlPlane' : `Workers[${name}]`;
