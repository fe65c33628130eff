import type { ObjectFault } from '../../manifest/object-error';

/** A manifest that is in the template, or was removed from it. */
export interface ManifestView {
  readonly name: string;
  readonly mode: 'full' | 'one-time';
  readonly need: 'application' | 'removal' | 'nothing';
  readonly appliedAt?: Date;
  /** Set while applying the manifest fails. A `final` failure means that the API server rejects the manifest as written. */
  readonly failure?: Readonly<{
    at: Date;
    since?: Date;
    message: string;
    final: boolean;
    fault?: ObjectFault;
  }>;
}
