import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { KubernetesMinorView } from '../kubernetes-releases.schemas';

/** Offers a Kubernetes release, or withdraws it with a reason. */
export class PutKubernetesRelease extends Command<KubernetesMinorView> {
  constructor(
    readonly invocation: Invocation,
    readonly version: string,
    readonly withdrawn: string | undefined,
  ) {
    super();
  }
}
