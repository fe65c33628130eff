/** Runs large template tasks in worker threads: one at a time for each tenant, with limits on time and memory. */
import { once } from 'node:events';
import path from 'node:path';
import { Worker } from 'node:worker_threads';
import { DomainError } from '../../domain/shared/errors';
import {
  TemplateRunner,
  type TaskInput,
  type TaskName,
  type TaskResult,
} from '../../modules/templates/ports/template-runner';
import { KeyedQueue } from '../../platform/keyed-queue';
import { runTask, type TaskRequest } from './run-task';

/** A thread needs compiled code, also when the tests run from source. */
const THREAD_MAIN = path.resolve(__dirname, '../../../dist/infrastructure/templates/thread-main.js');
export const TEMPLATE_LIMITS = { threads: 2, timeoutMs: 90_000, heapMb: 1024, niceness: 5 };
const IDLE_MS = 30_000;
/** Input up to this size runs inline: it takes milliseconds, less than starting or waiting for a thread. */
const INLINE_CHARACTERS = 12 * 1024;

export class ThreadedTemplateRunner extends TemplateRunner {
  private readonly tenants = new KeyedQueue({
    maxTasks: 32,
    pauseMs: 0,
    fullMessage: 'too many of your templates are being processed',
  });
  private readonly idle = new Map<Worker, NodeJS.Timeout>();
  private readonly waiting: (() => void)[] = [];
  private busy = 0;

  constructor(private readonly limits = TEMPLATE_LIMITS) {
    super();
  }

  run<K extends TaskName>(tenantId: string, task: K, input: TaskInput<K>): Promise<TaskResult<K>> {
    // The release catalog is not the tenant's input.
    const isSmall = weightOf({ ...input, catalogue: undefined }) <= INLINE_CHARACTERS;
    const result = isSmall
      ? runTask({ task, input })
      : this.tenants.run(tenantId, () => this.inTurn({ task, input }));
    return result as Promise<TaskResult<K>>;
  }

  async onModuleDestroy(): Promise<void> {
    await Promise.all([...this.idle.keys()].map((worker) => this.take(worker).terminate()));
  }

  private async inTurn(request: TaskRequest): Promise<unknown> {
    this.busy += 1;
    if (this.busy > this.limits.threads) {
      await new Promise<void>((resolve) => this.waiting.push(resolve));
    }
    try {
      return await this.inThread(request);
    } finally {
      this.busy -= 1;
      this.waiting.shift()?.();
    }
  }

  private async inThread(request: TaskRequest): Promise<unknown> {
    const { timeoutMs, heapMb, niceness } = this.limits;
    const [spare] = this.idle.keys();
    const worker = this.take(
      spare ??
        new Worker(THREAD_MAIN, { workerData: niceness, resourceLimits: { maxOldGenerationSizeMb: heapMb } }),
    );
    try {
      worker.postMessage(request);
      const [result] = (await once(worker, 'message', {
        signal: AbortSignal.timeout(timeoutMs),
      })) as unknown[];
      worker.unref();
      this.idle.set(worker, setTimeout(() => void this.take(worker).terminate(), IDLE_MS).unref());
      return result;
    } catch (error) {
      await worker.on('error', () => undefined).terminate();
      const { code = '' } = error as NodeJS.ErrnoException;
      const exceeded = {
        ABORT_ERR: `${timeoutMs / 1000} seconds`,
        ERR_WORKER_OUT_OF_MEMORY: `${heapMb} MiB of memory`,
      }[code];
      const help = 'Use fewer or smaller patches and manifests.';
      throw exceeded === undefined
        ? error
        : new DomainError(
            'invalid',
            'TEMPLATE_INVALID',
            `processing the template needs more than ${exceeded}`,
            { help },
          );
    }
  }

  private take(worker: Worker): Worker {
    clearTimeout(this.idle.get(worker));
    this.idle.delete(worker);
    return worker;
  }
}

/** Roughly the size in characters. With YAML anchors a short text can expand, so it never counts as small. */
function weightOf(value: unknown): number {
  if (typeof value === 'string') {
    return value.length > INLINE_CHARACTERS || (/[&\\]/.test(value) && /[*\\]/.test(value))
      ? Infinity
      : value.length + 8;
  }
  let weight = 8;
  for (const inner of typeof value === 'object' && value !== null ? Object.values(value) : []) {
    weight += weight > INLINE_CHARACTERS ? 0 : weightOf(inner);
  }
  return weight;
}
