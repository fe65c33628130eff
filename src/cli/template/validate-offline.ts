/** `template validate --offline`, which runs the server's own template rules. */
import { checkOffline } from '../../domain/templates/check-offline';
import { ApiError } from '../api/read-problem';
import { warn, type FileFlags } from '../commands/templates/template-views';
import { printText } from '../output/print-result';
import { plain } from '../output/plain-text';
import { readTemplate } from './read-template';
import type { Session } from '../commands/session';

export async function validateOffline(session: Session, flags: FileFlags): Promise<void> {
  const { template: text, ...source } = await readTemplate(session.terminal, flags.file);
  const { cluster, violations, warnings, skipped } = await checkOffline({ ...source, text });
  if (cluster === undefined || violations.length > 0) {
    const problem = {
      title: 'The template is not valid',
      code: 'TEMPLATE_INVALID',
      help: 'fix the errors above',
    };
    throw new ApiError(422, { ...problem, errors: violations });
  }
  warn(session.terminal, warnings);
  const result = { cluster: cluster.name, managed: cluster.managed, warnings, skipped };
  const lines = [
    `${source.fileName} passed the offline checks (cluster ${cluster.name})`,
    'Not checked:',
    ...skipped.map((check) => `  ${check}`),
  ];
  await printText(session, result, `cluster/${cluster.name}`, () => `${lines.map(plain).join('\n')}\n`);
}
