/** Finds what the CLI needs to know of a template, with the server's parser. The server does the validation. */
import { resolveFilePath } from '../../domain/templates/resolve-file-path';
import { readYaml } from '../../domain/yaml/read-yaml';
import { Report } from '../../domain/yaml/report';
import { entryOf, type YamlNode } from '../../domain/yaml/yaml-tree';

const PLACES = [['patches'], ['kubernetes', 'manifests'], ['kubernetes', 'healthchecks']] as const;

const documentsOf = (text: string): readonly YamlNode[] => readYaml({ text, file: '' }, new Report());

const nodeAt = (node: YamlNode, ...path: readonly string[]): YamlNode | undefined =>
  path.reduce<YamlNode | undefined>((at, key) => at && entryOf(at, key)?.value, node);

function textAt(node: YamlNode, key: string): string | undefined {
  const value = nodeAt(node, key);
  return value?.kind === 'scalar' ? value.text : undefined;
}

/** Lists normalized file references in order, except those outside the folder. Empty for invalid YAML. */
export function referencedFiles(text: string, depth = 0): string[] {
  // Skip the costly parse if the word `file` cannot occur, even through escapes. Most templates have no files.
  if (!/file|\\[xuU\r\n]/.test(text)) {
    return [];
  }
  const paths = documentsOf(text)
    .flatMap((document) => PLACES.map((path) => nodeAt(document, ...path)))
    .flatMap((list) => (list?.kind === 'list' ? list.items : []))
    .map((item) => resolveFilePath(textAt(item, 'file') ?? '', depth))
    .flatMap((file) => (file.kind === 'inside' ? [file.path] : []));
  return [...new Set(paths)];
}

/** Reads the template's cluster name, for the confirmation prompt before a deletion. */
export function clusterNameOf(text: string): string | undefined {
  const [cluster, other] = documentsOf(text).filter((document) => textAt(document, 'kind') === 'Cluster');
  return cluster !== undefined && other === undefined ? textAt(cluster, 'name') : undefined;
}

/** False only for valid YAML without a document of a template. Kubernetes objects and Talos documents have an `apiVersion`. */
export function mayBeTemplate(text: string): boolean {
  const report = new Report();
  const documents = readYaml({ text, file: '' }, report);
  const hasOwnKind = (document: YamlNode): boolean =>
    ['kind', 'Kind', 'KIND'].some((key) => nodeAt(document, key) !== undefined) &&
    (nodeAt(document, 'apiVersion') === undefined || textAt(document, 'kind') === 'ControlPlane');
  return report.violations.length > 0 || documents.some(hasOwnKind);
}
