import type { TaskName } from '../../modules/templates/ports/template-runner';
import type * as tasks from '../../modules/templates/template-tasks';

export interface TaskRequest {
  readonly task: TaskName;
  readonly input: unknown;
}

/** Loads the rules on first use, because they include a large CEL parser. */
export async function runTask({ task, input }: TaskRequest): Promise<unknown> {
  // oxlint-disable-next-line typescript/no-require-imports -- Jest cannot run import().
  const { TEMPLATE_TASKS } = require('../../modules/templates/template-tasks') as typeof tasks;
  return TEMPLATE_TASKS[task](input as never);
}
