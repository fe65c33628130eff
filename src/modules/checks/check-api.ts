import type { CheckJob, CheckSettings } from '../../domain/checks/check-job';
import type { CheckNode } from '../../domain/checks/choose-workers';
import type { StreamResult } from '../../domain/checks/diagnose';
import type { ObservedJob } from '../../domain/checks/pod-progress';
import type { ControlPlane } from '../monitoring/control-planes';

/** The Kubernetes calls of one HTTP request. They share a deadline. Errors contain no IP addresses. */
export interface CheckApi {
  nodes(): Promise<readonly CheckNode[]>;
  serviceEndpoint(): Promise<CheckSettings['endpoint']>;
  /** The nodes that run a ready CoreDNS pod. */
  dnsNodes(): Promise<readonly string[]>;
  /** Returns the reason if admission refuses the Job. An existing Job is kept. */
  create(job: CheckJob): Promise<string | undefined>;
  /** Undefined if the Job does not exist or has no valid settings. */
  observe(job: string): Promise<(ObservedJob & { readonly settings: CheckSettings }) | undefined>;
  logs(pod: string): Promise<StreamResult>;
  exec(pod: string): Promise<StreamResult>;
  /** Deletes the Jobs and pods of a check. */
  delete(id: string): Promise<void>;
}

export abstract class CheckApis {
  /** Connects to a ready API server. @throws COMPONENT_UNAVAILABLE */
  abstract open(plane: ControlPlane): Promise<CheckApi>;
}
