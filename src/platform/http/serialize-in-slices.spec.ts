import { createFastifyAdapter } from './fastify-adapter';

test.each([
  { repeats: 1, encoding: undefined },
  { repeats: 50_000, encoding: 'chunked' },
])('a template response of $repeats lines arrives unchanged', async ({ repeats, encoding }) => {
  // Five code units, so that slices end at every position in the line.
  const diff = '"\\\u{1f600}\n'.repeat(repeats);
  const body = { groups: [{ diff }, { diff: '' }, { diff: `+${diff}` }], token: null };
  const server = createFastifyAdapter().getInstance();
  server.post('/templates::preview', () => body);
  const response = await server.inject({ method: 'POST', url: '/templates:preview' });
  expect(response.headers['content-type']).toBe('application/json; charset=utf-8');
  expect(response.headers['transfer-encoding']).toBe(encoding);
  expect(response.json()).toEqual(body);
});
