import type { TEMPLATE_TASKS } from '../template-tasks';

export type TaskName = keyof typeof TEMPLATE_TASKS;
export type TaskInput<K extends TaskName> = Parameters<(typeof TEMPLATE_TASKS)[K]>[0];
export type TaskResult<K extends TaskName> = Awaited<ReturnType<(typeof TEMPLATE_TASKS)[K]>>;

/** Runs template tasks so that one tenant's large template does not delay the others. */
export abstract class TemplateRunner {
  /** Runs a template task. Throws RATE_LIMITED if the tenant has too many queued, or TEMPLATE_INVALID past a size limit. */
  abstract run<K extends TaskName>(tenantId: string, task: K, input: TaskInput<K>): Promise<TaskResult<K>>;
}
