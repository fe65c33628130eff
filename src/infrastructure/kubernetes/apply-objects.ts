import { z } from 'zod';
import { inApplyOrder } from '../../domain/manifest/apply-order';
import { ObjectError } from '../../domain/manifest/object-error';
import type { KubernetesObject } from '../../domain/manifest/read-manifest';
import { DomainError } from '../../domain/shared/errors';
import type { KubernetesResponse } from './kubernetes-call';
import type { ObjectApi, ObjectPaths } from './object-api';

const Crd = z.object({
  kind: z.literal('CustomResourceDefinition'),
  spec: z.object({ names: z.object({ kind: z.string() }) }),
});
/** Without strict validation, a POST silently drops misspelled fields. */
const WRITE_OPTIONS = 'fieldManager=quorate&fieldValidation=Strict';

/** Stops at a refusal, but continues past an object that has to wait: a later one may be the operator that it needs. */
export async function applyObjects(
  api: ObjectApi,
  objects: readonly KubernetesObject[],
  mode: 'full' | 'one-time',
): Promise<void> {
  const customKinds = new Set(objects.map(({ body }) => Crd.safeParse(body).data?.spec.names.kind));
  const write = mode === 'full' ? serverSideApply : createIfMissing;
  let pending: DomainError | undefined;
  for (const object of inApplyOrder(objects)) {
    try {
      await write(api, object, await api.requirePaths(object, customKinds.has(object.kind)));
    } catch (error) {
      if (!(error instanceof DomainError) || error.kind === 'refused') {
        throw error;
      }
      pending ??= error;
      if (!(error instanceof ObjectError)) {
        break; // The API server is unreachable.
      }
    }
  }
  if (pending !== undefined) {
    throw pending;
  }
}

export function serverSideApply(
  api: ObjectApi,
  object: KubernetesObject,
  { item }: Pick<ObjectPaths, 'item'>,
  isDryRun = false,
): Promise<KubernetesResponse> {
  const path = `${item}?${WRITE_OPTIONS}&force=true${isDryRun ? '&dryRun=All' : ''}`;
  return api.call(object, { method: 'PATCH', path, body: object.body, type: 'application/apply-patch+yaml' });
}

/** An existing object does not always yield 409: port allocation, quotas and admission reject the duplicate first. */
async function createIfMissing(api: ObjectApi, object: KubernetesObject, paths: ObjectPaths): Promise<void> {
  const path = `${paths.collection}?${WRITE_OPTIONS}`;
  try {
    await api.call(object, { method: 'POST', path, body: object.body, type: 'application/json' });
  } catch (error) {
    const exists =
      error instanceof ObjectError &&
      (await api.call(object, { method: 'GET', path: paths.item }, [400, 404])).status === 200;
    if (!exists) {
      throw error;
    }
  }
}
