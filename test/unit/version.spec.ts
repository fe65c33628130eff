import { readFileSync } from 'node:fs';
import path from 'node:path';

const read = (file: string): string => readFileSync(path.resolve(__dirname, '../..', file), 'utf8');

describe('the release version', () => {
  const { version } = JSON.parse(read('package.json'));

  it.each([
    ['the Helm chart', 'deploy/helm/quorate/Chart.yaml', /^version: (.+)$/m],
    ["the Helm chart's default image tag", 'deploy/helm/quorate/Chart.yaml', /^appVersion: (.+)$/m],
    ['the OpenAPI document', 'docs/reference/openapi.json', /^ {4}"version": "(.+)",$/m],
  ])('of %s equals that of package.json', (_name, file, pattern) => {
    expect(pattern.exec(read(file))?.[1]).toBe(version);
  });
});
