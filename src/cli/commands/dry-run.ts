import { printOne, type Shape } from '../output/print-result';
import { dryRunText, type DryRunResult } from './templates/preview-text';
import type { Session, SessionFlags } from './session';

export interface DryRunFlags extends SessionFlags {
  readonly dryRun?: boolean;
}

const DRY_RUN_SHAPE: Shape<DryRunResult> = { noun: 'foreseen', name: () => 'change', columns: [] };

export async function showDryRun(
  { api, terminal, format }: Session,
  path: string,
  body: object = {},
): Promise<void> {
  const result = await api.post<DryRunResult>(path, body, { query: { dryRun: 'true' } });
  await printOne(terminal, format, result, DRY_RUN_SHAPE, (one) => dryRunText(one, terminal));
}
