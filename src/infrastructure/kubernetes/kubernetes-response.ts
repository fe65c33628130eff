import { z } from 'zod';
import { quote } from '../../domain/checks/check-report';
import { DomainError } from '../../domain/shared/errors';
import { parseJson } from '../../platform/plumbing/parse-json';
import type { KubernetesResponse } from './kubernetes-call';

export const unavailable = (why: string, cause?: unknown): DomainError =>
  new DomainError('unavailable', 'KUBERNETES_UNAVAILABLE', `the Kubernetes API ${why}`, { cause });

export const isSuccess = (status: number): boolean => status >= 200 && status < 300;

const Status = z.object({ message: z.string().min(1) });

/** The message of a failure Status. It is untrusted and may contain IP addresses. */
export const failureMessage = ({ status, body }: KubernetesResponse): string =>
  Status.safeParse(parseJson(body)).data?.message ?? `HTTP ${status} ${body}`;

/** The message of a failure Status as a suffix that is safe to show. It names a webhook that refused the request. */
export function statusMessage({ body }: KubernetesResponse): string {
  const message = Status.safeParse(parseJson(body)).data?.message;
  return message === undefined ? '' : `: ${quote(message)}`;
}

/** A response with a status that the caller did not expect. */
export class UnexpectedStatus extends DomainError {
  readonly status: number;

  constructor(response: KubernetesResponse) {
    super(
      'unavailable',
      'KUBERNETES_UNAVAILABLE',
      `the Kubernetes API returned HTTP ${response.status}${statusMessage(response)}`,
    );
    this.status = response.status;
  }
}

export function parseResponse<T extends z.ZodType>(shape: T, body: string): z.output<T> {
  const parsed = shape.safeParse(parseJson(body));
  if (!parsed.success) {
    throw unavailable('returned an unexpected response', parsed.error);
  }
  return parsed.data;
}
