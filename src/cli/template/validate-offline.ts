/** `template validate --offline`, which runs the server's own template rules. */
import { checkOffline } from '../../domain/template/check-offline';
import { ApiError } from '../api/read-problem';
import { warn, type FileFlags } from '../commands/templates/template-views';
import { formatOf, printOne } from '../output/print-result';
import { plain } from '../output/plain-text';
import type { Terminal } from '../terminal/terminal';
import { readTemplate } from './read-template';

export async function validateOffline(terminal: Terminal, flags: FileFlags): Promise<void> {
  const format = formatOf(flags.output);
  const { template: text, ...source } = await readTemplate(terminal, flags.file);
  const { cluster, violations, warnings, skipped } = await checkOffline({ ...source, text });
  if (cluster === undefined || violations.length > 0) {
    const problem = {
      title: 'The template is not valid',
      code: 'TEMPLATE_INVALID',
      help: 'fix the errors above',
    };
    throw new ApiError(422, { ...problem, errors: violations });
  }
  warn(terminal, warnings);
  const result = { cluster: cluster.name, managed: cluster.managed, warnings, skipped };
  const lines = [
    `${source.fileName} passed the offline checks (cluster ${cluster.name})`,
    'Not checked:',
    ...skipped.map((check) => `  ${check}`),
  ];
  const shape = { noun: 'cluster', name: (): string => cluster.name, columns: [] };
  await printOne(terminal, format, result, shape, () => `${lines.map(plain).join('\n')}\n`);
}
