/** `template validate --offline`, which runs the server's own template rules. */
import { checkOffline } from '../../domain/templates/check-offline';
import { ApiError } from '../api/read-problem';
import { warn } from '../commands/templates/template-views';
import { printText } from '../output/print-result';
import { plain } from '../output/plain-text';
import { forEachTemplate, type FilesFlags } from '../commands/templates/template-batch';
import type { TemplateBody } from './read-template';
import type { Session } from '../commands/session';

export const validateOffline = (session: Session, flags: FilesFlags): Promise<void> =>
  forEachTemplate(session, flags, validateOne);

async function validateOne(session: Session, { template: text, ...source }: TemplateBody): Promise<string> {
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
  return 'valid';
}
