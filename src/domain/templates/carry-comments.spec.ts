import { readFileSync } from 'node:fs';
import path from 'node:path';
import { STARTER_FILES } from '../../../test/support/starter-files';
import type { ClusterSpec } from '../clusters/cluster-spec';
import { parseTemplate } from './parse-template';
import { printTemplate } from './print-template';

const WRITTEN = `# Owned by Git

kind: Cluster
name: shop
kubernetes:
  version: v1.36.8 # see the upgrade plan
talos: { version: v1.14.2 }
patches:
  # Needed by Elasticsearch
  - name: sysctls
    inline:
      machine: { sysctls: { vm.max_map_count: "262144" } }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
---
# Serves the shop
kind: Workers
machineClass:
  name: small
  size: 2 # one for each zone
---
# Runs reports
kind: Workers
name: batch
machineClass: { name: small, size: 1 }
`;

function specOf(text: string, files: Readonly<Record<string, string>> = {}): ClusterSpec {
  const { spec, violations } = parseTemplate({ text, files });
  if (spec === undefined) {
    throw new Error(JSON.stringify(violations));
  }
  return spec;
}

describe("a printed template's comments", () => {
  test('stay at their fields, also when the print is printed again', () => {
    const { template } = printTemplate(specOf(WRITTEN), WRITTEN);
    expect(template).toMatch(/^# Owned by Git\n/);
    expect(template).toContain('version: v1.36.8 # see the upgrade plan\n');
    expect(template).toContain('  # Needed by Elasticsearch\n  - name: sysctls\n');
    expect(template).toContain('---\n# Serves the shop\nkind: Workers\nname: workers\n');
    expect(template).toContain('size: 2 # one for each zone\n');
    expect(printTemplate(specOf(template), template).template).toBe(template);
  });

  test('go with a removed pool', () => {
    const spec = specOf(WRITTEN);
    const { template } = printTemplate({ ...spec, workers: spec.workers.slice(1) }, WRITTEN);
    expect(template).not.toContain('Serves the shop');
    expect(template).toContain('# Runs reports\nkind: Workers\nname: batch\n');
  });

  test('lose control characters and line separators', () => {
    const written = WRITTEN.replace('Owned by Git', 'Owned\u001b[2Jby\u2028Git');
    expect(printTemplate(specOf(WRITTEN), written).template).toMatch(/^# Owned \[2Jby Git\n/);
  });

  test('are dropped if they would change the text of a patch', () => {
    const spec = specOf(WRITTEN);
    const patches = spec.patches.map((patch) => ({ ...patch, content: `${patch.content}\n\n` }));
    const written = WRITTEN.replace('\n---', '\n# The end\n---');
    const [commented, plain] = [written, ''].map((text) => printTemplate({ ...spec, patches }, text));
    expect(specOf(commented?.template ?? '')).toEqual(specOf(plain?.template ?? ''));
  });

  const folder = path.join(__dirname, '../../../templates');
  test.each(STARTER_FILES)('of %s change nothing in its spec', (file) => {
    const written = readFileSync(path.join(folder, file), 'utf8');
    const spec = specOf(written);
    const { template, files } = printTemplate(spec, written);
    expect(template.split('\n')[0]).toBe(written.split('\n')[0]);
    expect(specOf(template, files)).toEqual(spec);
  });
});
