import { Catch, Logger, type ArgumentsHost, type ExceptionFilter } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { nameUnwritableDatabase } from '../unwritable-database';
import { noteServerError } from './count-requests';
import { fromFramework } from './framework-error';
import { toProblem } from './problem';

@Catch()
export class ProblemFilter implements ExceptionFilter {
  private readonly logger = new Logger('http');

  catch(thrown: unknown, host: ArgumentsHost): void {
    const request = host.switchToHttp().getRequest<FastifyRequest>();
    const reply = host.switchToHttp().getResponse<FastifyReply>();
    const problem = toProblem(fromFramework(nameUnwritableDatabase(thrown)), request.id);
    if (problem.status >= 500) {
      noteServerError(request, problem.code);
      this.logger.error('request failed', { requestId: request.id, code: problem.code }, thrown);
    }
    if (reply.sent || reply.raw.headersSent) {
      return;
    }
    if (problem.status === 401) {
      void reply.header('www-authenticate', 'Bearer realm="quorate"');
    }
    if (problem.retryAfterMs !== undefined) {
      void reply.header('retry-after', String(Math.ceil(problem.retryAfterMs / 1000)));
    }
    void reply
      .status(problem.status)
      // A compressed stream may have failed before its first byte.
      .removeHeader('content-encoding')
      .header('content-type', 'application/problem+json; charset=utf-8')
      .header('x-request-id', request.id)
      .header('cache-control', 'no-store')
      .send(JSON.stringify(problem));
  }
}
