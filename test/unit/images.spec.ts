/** Each image that Quorate builds on or runs has an exact version, which Dependabot watches. See .github/images/README.md. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parse } from 'yaml';
import { AUTOSCALER_IMAGES } from '../../src/domain/autoscaling/autoscaler-pod';
import { ROOT } from '../support/ci-tool';

interface Use {
  readonly file: string;
  readonly image: string;
}

const read = (file: string): string => readFileSync(path.join(ROOT, file), 'utf8');

const filesIn = (folder: string, name: RegExp): string[] =>
  readdirSync(path.join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .map((file) => `${folder}/${file}`)
    .filter((file) => name.test(file));

const BUILT_HERE = /^quorate(-omni)?:/;

/** The first group of `pattern` is the image. */
const find = (files: string[], pattern: RegExp): Use[] =>
  files
    .flatMap((file) => [...read(file).matchAll(pattern)].map(([, image = '']) => ({ file, image })))
    .filter(({ image }) => !BUILT_HERE.test(image));

/** Skips expressions and comments. */
const YAML_IMAGE = /^[^#\n]*\b(?:image|container): +['"]?(\w[\w./:@-]*)/gm;
const FROM = /^FROM +(?:--\S+ +)?(\w\S*)/gm;
/** A whole string with a registry and a tag. */
const IMAGE_CONSTANT = /['"`]((?:[a-z\d-]+\.)+[a-z]+\/[\w./-]+:\w[\w.-]*)(?:@sha256:\w+)?['"`]/g;

const dockerfiles = ['Dockerfile', ...filesIn('deploy', /Dockerfile$/)];
const sources = filesIn('src', /(?<!\.spec)\.ts$/).filter(
  (file) => !/^src\/(simulator|generated)\//.test(file),
);

/** Dependabot reads these in place. */
const composeServices = find(['docker-compose.yml'], YAML_IMAGE);
const listed = find(filesIn('.github/images', /^\.github\/images\/[^/]+\/Dockerfile$/), FROM);
const used = [
  ...find(dockerfiles, FROM),
  ...find(dockerfiles, /^ARG \w+_IMAGE=(\S+)/gm),
  ...find(['docker-compose.yml'], /_IMAGE:-([^}]+)\}/g),
  ...find([...filesIn('.github/workflows', /\.ya?ml$/), ...filesIn('deploy', /\.(ya?ml|tpl)$/)], YAML_IMAGE),
  ...find(sources, IMAGE_CONSTANT),
  ...AUTOSCALER_IMAGES.map((image) => ({ file: 'src/domain/autoscaling/autoscaler-pod.ts', image })),
];

const missingFrom = (others: Use[], uses: Use[]): Use[] =>
  uses.filter(({ image }) => !others.some((other) => other.image === image));

test('each image in a Dockerfile, a workflow, the chart or src is in .github/images, and no other is', () => {
  expect({ notListed: missingFrom(listed, used), notUsed: missingFrom(used, listed) }).toEqual({
    notListed: [],
    notUsed: [],
  });
});

test('each image has an exact version', () => {
  // PostgreSQL's versions have two numbers.
  const exact = /:v?\d+\.\d+\.\d+(-|$)|^postgres:\d+\.\d+-/;
  expect(composeServices).not.toEqual([]);
  expect([...composeServices, ...used].filter(({ image }) => !exact.test(image))).toEqual([]);
});

test('no folder in .github/images has two versions of an image, of which Dependabot would check one', () => {
  const versions = new Set(listed.map(({ file, image }) => `${file} ${image.replace(/-[a-z-]+$/, '')}`));
  const repositories = [...versions].map((version) => version.replace(/:[^:]+$/, ''));
  expect(repositories).toEqual([...new Set(repositories)]);
});

test('Dependabot watches docker-compose.yml and each folder in .github/images', () => {
  expect(parse(read('.github/dependabot.yml')).updates).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ 'package-ecosystem': 'docker-compose', directory: '/' }),
      expect.objectContaining({ 'package-ecosystem': 'docker', directories: ['/.github/images/*'] }),
    ]),
  );
});

describe('tools/check-images.sh', () => {
  const dir = mkdtempSync(path.join(tmpdir(), 'check-images-'));
  const docker = '#!/bin/sh\ncase $3 in *"$MISSING"*) echo "no such manifest" >&2; exit 1 ;; esac';
  writeFileSync(path.join(dir, 'docker'), docker, { mode: 0o755 });
  afterAll(() => rmSync(dir, { recursive: true }));

  const GIVEN = 'example.com/given:1';
  const check = (missing: string) =>
    spawnSync(path.join(ROOT, 'tools/check-images.sh'), [GIVEN], {
      encoding: 'utf8',
      env: { PATH: `${dir}:${process.env['PATH']}`, MISSING: missing },
    });

  test('asks for every pinned image and the given ones', () => {
    const { status, stdout } = check('nothing');
    const expected = [...listed, ...composeServices].map(({ image }) => image).concat(GIVEN);
    expect([status, stdout.match(/(?<=^ok +)\S+/gm)?.sort()]).toEqual([0, expected.sort()]);
  });

  test('fails with the name of each image that is missing, and still asks for the others', () => {
    const { status, stdout } = check('kas-network-proxy');
    expect(status).toBe(1);
    expect(stdout.match(/^FAILED .*: no such manifest$/gm)).toHaveLength(2);
    expect(stdout).toContain(`ok      ${GIVEN}`);
  });
});
