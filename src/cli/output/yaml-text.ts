/** YAML that keeps its values when the terminal escapes control characters: YAML reads escapes only in double quotes. */
import type { Document, ToStringOptions } from 'yaml';
import { printable } from './plain-text';

async function write(document: Document, options?: ToStringOptions): Promise<string> {
  const { visit } = await import('yaml');
  visit(document, {
    Scalar(_key, node) {
      if (typeof node.value === 'string' && printable(node.value) !== node.value) {
        node.type = 'QUOTE_DOUBLE';
      }
    },
  });
  return document.toString(options);
}

export async function yamlOf(data: unknown, options?: ToStringOptions): Promise<string> {
  const yaml = await import('yaml');
  return write(new yaml.Document(data, { compat: 'yaml-1.1' }), options);
}

/** The failsafe schema leaves numbers such as 1.30 and 0644 as written. */
export async function requoteYaml(text: string): Promise<string> {
  const { parseAllDocuments } = await import('yaml');
  const documents = parseAllDocuments(text, { schema: 'failsafe' });
  return (await Promise.all(documents.map((document) => write(document, { lineWidth: 0 })))).join('');
}
