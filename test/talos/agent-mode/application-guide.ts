/** The files and commands of the guide to a first application, as the manual has them. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { shellBlocks } from '../../support/shell-blocks';
import type { SuiteOptions } from '../options';

const GUIDE = readFileSync(join(__dirname, '../../../docs/how-to/first-application.md'), 'utf8');

export function commandsOf(title: string): string {
  const section = GUIDE.split('\n## ').find((one) => one.startsWith(`${title}\n`));
  assert.ok(section !== undefined, `The guide has no section "${title}".`);
  return shellBlocks(section).join('');
}

/** The files that the reader saves. The template gets the versions and patches of this run. */
export function savedFiles(
  options: Pick<SuiteOptions, 'talosVersion' | 'kubernetesVersion' | 'patches'>,
): Record<string, string> {
  const saved = [...GUIDE.matchAll(/Save this as `(\S+)`:\n\n```yaml\n(.*?)```/gs)];
  const files = Object.fromEntries(saved.map(([, name = '', text = '']) => [name, text]));
  const [cluster, controlPlane, workers] = parseAllDocuments(files['cluster.yaml'] ?? '');
  assert.ok(cluster && controlPlane && workers, 'The guide has no template of three documents.');
  cluster.setIn(['talos', 'version'], `v${options.talosVersion}`);
  cluster.setIn(['kubernetes', 'version'], `v${options.kubernetesVersion}`);
  options.patches.forEach((inline, index) =>
    workers.addIn(['patches'], { name: `patch-${index + 1}`, inline }),
  );
  return { ...files, 'cluster.yaml': [cluster, controlPlane, workers].map(String).join('') };
}
