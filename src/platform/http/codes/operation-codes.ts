import { gone, type ProblemCode } from './problem-code';

export const OPERATION_CODES: Readonly<Record<string, ProblemCode>> = {
  OPERATION_NOT_FOUND: { status: 404, title: 'There is no such operation', help: gone },
  RESUME_TOKEN_EXPIRED: {
    status: 410,
    title: 'The changes since this point are no longer kept',
    help: 'List again and watch without Last-Event-ID.',
  },
  RESUME_TOKEN_INVALID: {
    status: 400,
    title: 'The Last-Event-ID is not one of this watch',
    help: 'List again and watch without Last-Event-ID.',
  },
};
