import { Query } from '@nestjs/cqrs';
import type { Hold } from '../../../domain/shared/hold';

export class ReadFreeze extends Query<Hold | undefined> {}
