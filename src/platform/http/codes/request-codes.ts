import type { ProblemCode } from './problem-code';

export const REQUEST_CODES: Readonly<Record<string, ProblemCode>> = {
  BODY_MALFORMED: {
    status: 400,
    title: 'The body is not JSON',
    help: 'Send JSON, with the header Content-Type: application/json.',
  },
  BODY_TOO_LARGE: {
    status: 413,
    title: 'The body is too large',
    help: 'Keep the body under 2 MiB, or a template with its files under 32 MiB.',
  },
  MEDIA_TYPE_UNSUPPORTED: {
    status: 415,
    title: 'The media type is not supported',
    help: 'Send the header Content-Type: application/json.',
  },
  REQUEST_MALFORMED: { status: 400, title: 'The request is malformed', help: 'See the detail.' },
  REQUEST_INVALID: {
    status: 422,
    title: 'The request has invalid fields',
    help: 'Correct the listed fields and try again.',
  },
  ROUTE_NOT_FOUND: {
    status: 404,
    title: 'Route not found',
    help: 'The routes are listed in /api/v1/openapi.json.',
  },
  PAGE_TOKEN_INVALID: {
    status: 400,
    title: 'Invalid page token',
    help: 'Start again without pageToken; a token is valid only for its original list and filter.',
  },
  IDEMPOTENCY_KEY_INVALID: {
    status: 400,
    title: 'Invalid idempotency key',
    help: 'Send 1 to 128 printable characters, for instance a UUID.',
  },
  IDEMPOTENCY_MISMATCH: {
    status: 422,
    title: 'The idempotency key was used for another body',
    help: 'Use a new key for a new request.',
  },
  IDEMPOTENCY_RESPONSE_LOST: {
    status: 409,
    title: 'The request with this idempotency key was carried out, but its response was lost',
    help: 'Read the object to see the result. Send a new key only if the change is missing.',
  },
  IDEMPOTENCY_IN_PROGRESS: {
    status: 409,
    title: 'A request with this idempotency key is still in progress',
    retryable: true,
    help: 'Repeat the request after the time in Retry-After.',
  },
  PREVIEW_STALE: {
    status: 412,
    title: 'The preview is out of date',
    help: 'Repeat the change. If you passed a preview token, review a new preview and pass its token.',
  },
  VERSION_CONFLICT: {
    status: 412,
    title: 'The object has changed',
    help: 'Read the object again and repeat with its new ETag.',
  },
  ALREADY_EXISTS: {
    status: 412,
    title: 'It already exists',
    help: 'Nothing was changed. Add a different one, or edit the existing one.',
  },
  INTERNAL: {
    status: 500,
    title: 'Internal server error',
    retryable: true,
    help: 'Retry the request. If the error persists, give your operator the request ID.',
  },
  UNAVAILABLE: {
    status: 503,
    title: 'The service is not available',
    retryable: true,
    help: 'Retry the request later.',
  },
  DATABASE_FULL: {
    status: 503,
    title: "The database's disk is full",
    retryable: true,
    help: 'Ask the platform operator to enlarge the disk or free space on it, then retry. Running clusters are not affected.',
  },
  DATABASE_READ_ONLY: {
    status: 503,
    title: 'The database is read-only',
    retryable: true,
    help: 'Retry later. If the error persists, ask the platform operator to promote a replica or make the database writable. Running clusters are not affected.',
  },
  QUOTA_EXCEEDED: {
    status: 429,
    title: 'Tenant quota exceeded',
    help: 'Remove unused resources, or ask the operator for a larger quota; quorate tenant quota shows limits and usage.',
  },
  RATE_LIMITED: {
    status: 429,
    title: 'Too many requests',
    retryable: true,
    help: 'Retry after the time in Retry-After; the RateLimit-* headers show the remaining allowance. Use a watch instead of polling.',
  },
  WATCH_LIMIT: {
    status: 429,
    title: 'Too many open watches for this token or tenant',
    retryable: true,
    help: 'Close some; one watch can carry all kinds.',
  },
};
