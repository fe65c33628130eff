/** How platform staff are named in another tenant's records, where a token or user may have the same name. */

const PREFIX = 'platform:';

/** Turns `token:olga` into `platform:olga`, and `user:olga` into `platform:user:olga`. */
export const asStaff = (actor: string): string => PREFIX + actor.replace(/^token:/, '');

export const isStaff = (actor: string): boolean => actor.startsWith(PREFIX);

/** The actors that a filter means. It takes an actor, or the name of a user or token as `whoami` shows it. */
export function actorsNamed(name: string, includesStaff: boolean): string[] {
  const actors = [name, `user:${name}`, `token:${name}`];
  return includesStaff ? [...actors, ...actors.map(asStaff)] : actors;
}
