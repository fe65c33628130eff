import { version } from '../../../package.json';
import { problemOf } from './problem';

test.each([
  ['0.1.0', 'ROUTE_NOT_FOUND', `This console is version ${version}, but the server is version 0.1.0`],
  ['0.1.0', 'CLUSTER_NOT_FOUND', 'Not found'],
  [version, 'ROUTE_NOT_FOUND', 'Not found'],
])('a server of %s that answers %s is reported as "%s"', async (server, code, title) => {
  const headers = { 'content-type': 'application/problem+json', 'x-quorate-version': server };
  const response = new Response(JSON.stringify({ code, title: 'Not found' }), { status: 404, headers });
  expect((await problemOf(response)).problem.title).toBe(title);
});
