import { printOne, type Shape } from '../output/print-result';
import { dryRunText, type Foreseen } from './templates/preview-text';
import type { Session, SessionFlags } from './session';

export interface DryRunFlags extends SessionFlags {
  readonly dryRun?: boolean;
}

const FORESEEN: Shape<Foreseen> = { noun: 'foreseen', name: () => 'change', columns: [] };

export async function showDryRun(
  { api, terminal, format }: Session,
  path: string,
  body: object = {},
): Promise<void> {
  const foreseen = await api.post<Foreseen>(path, body, { query: { dryRun: 'true' } });
  await printOne(terminal, format, foreseen, FORESEEN, (one) => dryRunText(one, terminal));
}
