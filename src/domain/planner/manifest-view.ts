import type { ObjectFault } from '../manifest/object-error';

/** One manifest that the template has, or had. */
export interface ManifestView {
  readonly name: string;
  readonly mode: 'full' | 'one-time';
  readonly need: 'application' | 'removal' | 'nothing';
  readonly appliedAt?: Date;
  /** Of the last attempt; all since then have failed. `final`: the API will not have it as it is. */
  readonly failure?: Readonly<{
    at: Date;
    since?: Date;
    message: string;
    final: boolean;
    fault?: ObjectFault;
  }>;
}
