import { Query } from '@nestjs/cqrs';
import type { Breaker } from '../../../domain/fleet/remediation-breaker';

export class ListBreakers extends Query<readonly Breaker[]> {}
