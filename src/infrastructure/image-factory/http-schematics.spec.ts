import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { HttpExtensionCatalogue } from './http-extension-catalogue';
import { HttpSchematics } from './http-schematics';

const ID = 'a'.repeat(64);
let server: Server;
let answer: string;
let asked: string[];

beforeEach((done) => {
  asked = [];
  server = createServer((request, response) => {
    request.setEncoding('utf8').on('data', (body: string) => asked.push(body));
    request.on('end', () => {
      asked.push(`${request.method} ${request.url}`);
      response.end(answer);
    });
  }).listen(0, '127.0.0.1', () => done());
});
afterEach((done) => {
  server.closeAllConnections();
  server.close(() => done());
});
const options = () => ({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` });

test('registering a schematic returns the ID from the factory', async () => {
  answer = `{"id": "${ID}"}`;
  await expect(new HttpSchematics(options()).register('customization: {}')).resolves.toBe(ID);
  expect(asked).toEqual(['customization: {}', 'POST /schematics']);
});

test.each(['{"id": "../x"}', '{}', 'id'])('the response %s is rejected as an invalid ID', async (text) => {
  answer = text;
  await expect(new HttpSchematics(options()).register('')).rejects.toMatchObject({ kind: 'unavailable' });
});

test('without a factory, registration fails and no extensions are offered', async () => {
  await expect(new HttpSchematics(undefined).register('')).rejects.toMatchObject({ kind: 'unavailable' });
  await expect(new HttpExtensionCatalogue(undefined).list('1.13.9')).resolves.toBe('none');
});

test('the extension list of a Talos version is cached', async () => {
  answer = '[{"name": "siderolabs/zfs", "ref": "x"}]';
  const catalogue = new HttpExtensionCatalogue(options());
  await expect(catalogue.list('1.13.9')).resolves.toEqual(['siderolabs/zfs']);
  await catalogue.list('1.13.9');
  expect(asked).toEqual(['GET /version/v1.13.9/extensions/official']);
});

test('a failed extension lookup is not retried at once', async () => {
  answer = '<html>';
  const catalogue = new HttpExtensionCatalogue(options());
  await expect(catalogue.list('1.13.9')).resolves.toBe('unknown');
  await expect(catalogue.list('1.13.9')).resolves.toBe('unknown');
  expect(asked).toHaveLength(1);
});
