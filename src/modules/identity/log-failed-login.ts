import { Logger } from '@nestjs/common';
import { DomainError } from '../../domain/shared/errors';

const logger = new Logger('login');

/** Logs why a login step fails, and throws that error again. */
export async function loggingFailure<T>(step: () => Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (error) {
    if (error instanceof DomainError) {
      const { code, message: reason, cause } = error;
      logger.warn('login failed', { code, reason, ...(cause instanceof Error && { detail: cause.message }) });
    }
    throw error;
  }
}
