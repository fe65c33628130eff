import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { PrismaEndpointRepository } from './prisma-endpoint.repository';

test('limits pending lookups while the database hangs', async () => {
  jest.useFakeTimers();
  let asked = 0;
  const $queryRaw = (): Promise<never> => {
    asked += 1;
    return new Promise(() => undefined);
  };
  const directory = new PrismaEndpointRepository({ $queryRaw } as unknown as SystemPrisma);
  const answers = Array.from({ length: 5_010 }, (_, index) => directory.resolve(`${index}.test`));
  const ended = Promise.allSettled(answers);
  jest.advanceTimersByTime(2_000);
  expect((await ended).every(({ status }) => status === 'rejected')).toBe(true);
  expect(asked).toBe(5_000);
  jest.useRealTimers();
});
