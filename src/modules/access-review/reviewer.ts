import { asStaff } from '../../domain/access/staff-actor';
import type { Invocation } from '../../platform/http/invocation';

/** Who lists or revokes access, and where. */
export interface Reviewer {
  /** The caller in their own tenant. */
  readonly home: Invocation;
  /** Undefined means all tenants but the platform's. */
  readonly tenantId: string | undefined;
}

export const invocationIn = ({ home }: Reviewer, tenantId: string): Invocation =>
  tenantId === home.tenantId ? home : { ...home, tenantId, actor: asStaff(home.actor) };
