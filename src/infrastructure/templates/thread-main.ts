/** A template thread. An exception ends it and reaches the caller as the worker's error. */
import { getPriority, setPriority } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import { runTask, type TaskRequest } from './run-task';

// Only Linux sets priorities per thread.
if (process.platform === 'linux') {
  setPriority(Math.max(getPriority(), workerData as number));
}

parentPort?.on(
  'message',
  (request: TaskRequest) => void runTask(request).then((result) => parentPort?.postMessage(result)),
);
