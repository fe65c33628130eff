import { gone, type ProblemCode } from './problem-code';

export const OPERATION_CODES: Readonly<Record<string, ProblemCode>> = {
  OPERATION_NOT_FOUND: { status: 404, title: 'Operation not found', help: gone },
  RESUME_TOKEN_EXPIRED: {
    status: 410,
    title: 'The watch position has expired',
    help: 'List again and watch without Last-Event-ID.',
  },
  RESUME_TOKEN_INVALID: {
    status: 400,
    title: 'The Last-Event-ID is not valid for this watch',
    help: 'List again and watch without Last-Event-ID.',
  },
};
