/** Each image that Quorate builds on or runs has an exact version, which Dependabot watches. See .github/images/README.md. */
import { readdirSync, readFileSync } from 'node:fs';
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
