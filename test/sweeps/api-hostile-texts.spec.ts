/** Sends every hostile text in every field of every route. The integration test of the same name sends a sample. */
import { FilledApi } from '../support/hostile-texts/filled-api';
import { ROUTES_WITH_FIELDS, sweepRoute } from '../support/hostile-texts/route-sweep';

let filled: FilledApi;
beforeAll(async () => {
  filled = await FilledApi.start();
});
afterAll(() => filled.close());

test.each(ROUTES_WITH_FIELDS)(
  '%s: no hostile text in any field causes a server error',
  async (_, operation) => {
    expect(await sweepRoute(filled, operation, 'all')).toEqual([]);
  },
);
