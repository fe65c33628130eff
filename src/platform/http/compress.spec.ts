import { fastify } from 'fastify';
import { gunzipSync } from 'node:zlib';
import { compressAnswers } from './compress';

describe('a response', () => {
  const server = fastify();
  const long = { items: Array.from({ length: 500 }, (_, index) => ({ name: `cluster-${index}` })) };
  beforeAll(() => {
    compressAnswers(server);
    server.get('/list', { config: { compress: true } }, () => long);
    server.get('/short', { config: { compress: true } }, () => ({ items: [] }));
    server.get('/secret', { config: { compress: false } }, () => long);
    server.get('/undeclared', () => long);
  });

  test.each([
    { url: '/list', accepts: 'gzip, deflate, br', encoding: 'gzip' },
    { url: '/list', accepts: 'identity', encoding: undefined },
    { url: '/list', accepts: 'br, gzip;q=0.5', encoding: 'gzip' },
    { url: '/list', accepts: 'gzip;q=0, identity', encoding: undefined },
    { url: '/short', accepts: 'gzip', encoding: undefined },
    { url: '/secret', accepts: 'gzip', encoding: undefined },
    { url: '/undeclared', accepts: 'gzip', encoding: undefined },
  ])(
    'from $url has the encoding $encoding with Accept-Encoding: $accepts',
    async ({ url, accepts, encoding }) => {
      const answer = await server.inject({ url, headers: { 'accept-encoding': accepts } });
      expect(answer.headers['content-encoding']).toBe(encoding);
      expect(answer.headers['content-length']).toBe(String(answer.rawPayload.length));
      const body = encoding === undefined ? answer.rawPayload : gunzipSync(answer.rawPayload);
      expect(JSON.parse(body.toString())).toEqual(url === '/short' ? { items: [] } : long);
    },
  );
});
