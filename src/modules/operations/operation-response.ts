import { HttpResponse } from '../../platform/http/http-response';
import type { RequestContext } from '../../platform/http/request-context';
import { API_PREFIX } from '../../platform/http/route';
import type { OperationRow } from './operation.repository';
import { presentOperation, type OperationView } from './operations.schemas';

/** The response to a request that has started an operation. Its headers say where to follow it. */
export function operationResponse(
  operation: OperationRow,
  { principal, tenant }: Pick<RequestContext, 'principal' | 'tenant'>,
): HttpResponse<OperationView> {
  const location = `/${API_PREFIX}/tenants/${tenant.name}/operations/${operation.id}`;
  const headers = { location, 'operation-id': operation.id };
  return new HttpResponse(presentOperation(operation, principal), { headers });
}
