import type { Effect } from '../../../domain/shared/effect';
import { CliError } from '../../cli-error';

/** Returns a preview. Throws if it lacks the effects, without which nobody can consent to the change. */
export async function requireEffects<T extends { readonly effects?: readonly Effect[] }>(
  call: Promise<T>,
): Promise<T> {
  const preview = await call;
  if (preview.effects === undefined) {
    throw new CliError('the server is older than this CLI; nothing was changed', {
      why: ['Its preview does not name the effects that need consent.'],
      next: "try again once every server is upgraded, or use the CLI of the server's release",
    });
  }
  return preview;
}
