/** Restates the outcome of a template that the server wrote from a request's fields. */
import { DomainError } from '../../domain/shared/errors';
import { nameInputs, type NamedInput } from '../../domain/shared/name-inputs';
import type { SyncedTemplate } from './commands/sync-template.command';
import type { SyncPreview } from './preview-sync';

export async function syncInRequestTerms(
  inputs: readonly NamedInput[],
  sync: Promise<SyncedTemplate>,
): Promise<SyncedTemplate> {
  const synced = await sync.catch((error: unknown) => rethrow(error, inputs));
  return { ...synced, warnings: nameInputs(synced.warnings, inputs) };
}

export async function previewInRequestTerms(
  inputs: readonly NamedInput[],
  preview: Promise<SyncPreview>,
): Promise<SyncPreview> {
  const { plan, refusal, ...rest } = await preview.catch((error: unknown) => rethrow(error, inputs));
  return {
    ...rest,
    plan: plan && { ...plan, warnings: nameInputs(plan.warnings, inputs) },
    refusal: refusal && restate(refusal, inputs),
  };
}

function rethrow(error: unknown, inputs: readonly NamedInput[]): never {
  throw error instanceof DomainError && error.violations.length > 0 ? restate(error, inputs) : error;
}

const restate = (
  { kind, code, message, options, violations }: DomainError,
  inputs: readonly NamedInput[],
): DomainError =>
  new DomainError(kind, code, message, { ...options, violations: nameInputs(violations, inputs) });
