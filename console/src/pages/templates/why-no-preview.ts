import { isRefusal } from '../../api/problem';

/** Why a draft without a preview cannot be synced. A refusal, such as a quota's, is an answer and no failure. */
export const whyNoPreview = (error: Error | null): string =>
  error !== null && isRefusal(error) ? error.message : 'The preview failed, so the effect is unknown';
