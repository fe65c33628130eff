import { Command } from '@nestjs/cqrs';
import type { Call, ResponseOf } from '../../../platform/http/route';
import type { advanceClusterCheck, deleteClusterCheck, startClusterCheck } from '../checks.schemas';

export type ClusterCheck = ResponseOf<typeof startClusterCheck>;

export class StartCheck extends Command<ClusterCheck> {
  constructor(readonly call: Call<typeof startClusterCheck>) {
    super();
  }
}

export class AdvanceCheck extends Command<ClusterCheck> {
  constructor(readonly call: Call<typeof advanceClusterCheck>) {
    super();
  }
}

export class DeleteCheck extends Command<void> {
  constructor(readonly call: Call<typeof deleteClusterCheck>) {
    super();
  }
}
