import type { Advice } from './verdict';

/** Who must end a wait, and what each side is told. A text that has a command ends with it. */
export interface Remedy {
  readonly actor: Advice['actor'];
  /** The fix that is suggested to the tenant, including any data loss. */
  readonly action: string;
  readonly command?: string;
  /** The fix that is suggested to platform operators, if they can do something. */
  readonly operatorAction?: string;
  readonly operatorCommand?: string;
}

/** An earlier release stored no actor and no commands. */
export type StoredRemedy = Omit<Remedy, 'actor'> & Partial<Pick<Remedy, 'actor'>>;
