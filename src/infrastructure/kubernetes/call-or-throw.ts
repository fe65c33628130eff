import {
  callKubernetes,
  type KubernetesCall,
  type KubernetesResponse,
  type KubernetesTarget,
} from './kubernetes-call';
import { isSuccess, statusMessage, unavailable } from './kubernetes-response';

/** @throws DomainError `unavailable` unless the call succeeds. */
export async function callOrThrow(
  target: KubernetesTarget,
  call: KubernetesCall,
  deadline: number,
): Promise<KubernetesResponse> {
  const answer = await callKubernetes(target, call, deadline).catch((error: unknown) => {
    throw unavailable('is unreachable', error);
  });
  if (!isSuccess(answer.status)) {
    throw unavailable(`returned HTTP ${answer.status}${statusMessage(answer)}`);
  }
  return answer;
}
