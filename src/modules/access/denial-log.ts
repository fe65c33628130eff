import { Injectable } from '@nestjs/common';
import { CountedAudit } from '../audit/counted-audit';

export interface Denial {
  /** Only the caller's own tenant gets the audit entry. */
  readonly tenantId: string;
  readonly actor: string;
  /** The denied action, such as `cluster.delete`. */
  readonly action: string;
  readonly code: string;
  readonly requestId: string;
}

/** Records denied requests, without caller-supplied object names. */
@Injectable()
export class DenialLog extends CountedAudit {
  note({ code, ...denial }: Denial): void {
    const object = denial.action.split('.')[0] ?? '';
    this.count({ ...denial, object, outcome: 'denied', detail: { code } });
  }
}
