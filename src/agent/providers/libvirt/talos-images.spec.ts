import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { TalosImages } from './talos-images';

let dir: string;
let factory: Server;
let images: TalosImages;
let answer: RequestListener;
let asked: string[];

beforeEach(async () => {
  dir = mkdtempSync(path.join(tmpdir(), 'quorate-images-'));
  asked = [];
  answer = (_request, response) => response.end('an ISO');
  factory = createServer((request, response) => {
    asked.push(request.url ?? '');
    answer(request, response);
  });
  await new Promise<void>((resolve) => factory.listen(0, '127.0.0.1', resolve));
  images = new TalosImages(`http://127.0.0.1:${(factory.address() as AddressInfo).port}/`, dir, 'lab');
});

afterEach(() => {
  factory.close();
  rmSync(dir, { recursive: true });
});

it('downloads an image once for concurrent and later requests', async () => {
  const files = await Promise.all([images.take('abc', '1.13.9'), images.take('abc', '1.13.9')]);
  const later = await images.take('abc', '1.13.9');
  expect(new Set([...files, later])).toEqual(new Set([path.join(dir, 'talos-1.13.9-abc.iso')]));
  expect(readFileSync(later, 'utf8')).toBe('an ISO');
  expect(asked).toEqual(['/image/abc/v1.13.9/metal-amd64.iso']);
});

it.each<[string, RequestListener, string]>([
  ['is refused', (_request, response) => response.writeHead(404).end(), 'returned HTTP 404'],
  [
    'is truncated',
    (_request, response) => {
      response.writeHead(200, { 'content-length': 1_000 }).write('half an ISO', () => response.destroy());
    },
    'cannot download',
  ],
])('a download that %s leaves no file and can be retried', async (_what, fails, words) => {
  const works = answer;
  answer = fails;
  await expect(images.take('abc', '1.13.9')).rejects.toMatchObject({
    code: 'IMAGE_UNAVAILABLE',
    message: expect.stringContaining(words),
  });
  expect(readdirSync(dir)).toEqual([]);
  answer = works;
  await images.take('abc', '1.13.9');
  expect(readdirSync(dir)).toEqual(['talos-1.13.9-abc.iso']);
});

it('escapes path separators in a schematic ID', async () => {
  await images.take('../../abc', '1.13.9');
  expect(readdirSync(dir)).toEqual(['talos-1.13.9-..%2F..%2Fabc.iso']);
});
