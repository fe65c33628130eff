/** One static pod under the kubelet: starts its container, restarts it with back-off, and reports its status. */
import { randomBytes } from 'node:crypto';
import { backoffMs } from '../../../domain/shared/backoff';
import { unlessAborted } from '../../../platform/plumbing/unless-aborted';
import type { JsonObject } from '../../kubernetes/kube-object';
import { timestamp } from '../../kubernetes/registry';
import type { StopMode } from '../../../platform/supervised-process';
import type { Container, KubeBackend } from '../backends/kube-backend';
import { pause } from '../notifier';
import type { StaticPodSpec } from '../resources/static-pod-specs';

const LOG_LINES = 200;
const FIRST_BACKOFF_MS = 1_000;
const MAX_BACKOFF_MS = 30_000;

/** A static pod's status as the kubelet reports it to Talos, even if the node is not registered. */
export interface StaticPodState {
  readonly name: string;
  readonly phase: 'Pending' | 'Running';
  readonly ready: boolean;
  readonly status: JsonObject;
}

export interface PodContainer {
  readonly id: string;
  readonly name: string;
  readonly image: string;
  /** The last lines of the container's log. */
  readonly lines: readonly string[];
  isRunning: boolean;
  readonly isOfReplacedPod?: true;
}

/** Formats a log line as the container runtime writes it and Talos returns it. */
function criLine(text: string): string {
  const ms = performance.timeOrigin + performance.now();
  const micros = String(Math.floor((ms % 1) * 1000)).padStart(3, '0');
  return `${new Date(ms).toISOString().slice(0, -1)}${micros}Z stderr F ${text}`;
}

/** A real kubelet waits ten times as long, and reports that as a Go duration. */
function reportedBackOff(ms: number): string {
  const seconds = ms / 100;
  return seconds < 60 ? `${seconds}s` : `${Math.floor(seconds / 60)}m${seconds % 60}s`;
}

export class StaticPodRunner {
  /** The previous container, which the kubelet keeps, and the latest one. */
  containers: readonly PodContainer[] = [];
  private readonly startTime = timestamp(Date.now());
  private life: AbortController | undefined;
  private loop: Promise<void> = Promise.resolve();
  private stopMode: StopMode = 'graceful';
  private container: Container | undefined;
  private latest: { containerID: string; startedAt: string; restartCount: number } | undefined;
  private backOffMs = FIRST_BACKOFF_MS;
  private terminated: JsonObject | undefined;

  constructor(
    readonly spec: StaticPodSpec,
    private readonly backend: KubeBackend,
    private readonly log: (text: string) => void,
  ) {}

  /** Starts the pod, and resolves after the first attempt, successful or not. */
  async start(): Promise<void> {
    if (this.life !== undefined) {
      return;
    }
    const { signal } = (this.life = new AbortController());
    await new Promise<void>((attempted) => {
      this.loop = this.loop.then(() => this.keepRunning(signal, attempted)).finally(attempted);
    });
  }

  async stop(how: StopMode): Promise<void> {
    this.stopMode = how;
    this.life?.abort();
    this.life = undefined;
    await this.loop;
  }

  /** Stops the container and leaves the pod, so that another container starts. */
  async stopContainer(): Promise<void> {
    await this.container?.stop('graceful');
  }

  state(): StaticPodState {
    const { name, image } = this.spec;
    const { containerID, startedAt, restartCount = 0 } = this.latest ?? {};
    const { terminated, startTime } = this;
    const started = this.container !== undefined;
    const ready = this.container?.isReady() ?? false;
    const phase = containerID === undefined ? 'Pending' : 'Running';
    const waiting =
      terminated === undefined
        ? { reason: 'ContainerCreating' }
        : {
            reason: 'CrashLoopBackOff',
            message: `back-off ${reportedBackOff(this.backOffMs)} restarting failed container=${name}`,
          };
    const state = started ? { running: { startedAt } } : { waiting };
    const status = {
      phase,
      startTime,
      hostIP: '127.0.0.1',
      conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
      containerStatuses: [
        { name, image, containerID, restartCount, ready, started, state, lastState: { terminated } },
      ],
    };
    return { name, phase, ready, status };
  }

  private async keepRunning(signal: AbortSignal, attempted: () => void): Promise<void> {
    for (let crashes = 0; !signal.aborted; crashes += 1) {
      const exitCode = await this.runOnce(signal, attempted);
      if (this.life?.signal === signal) {
        const lastLine = this.containers.at(-1)?.lines.at(-1) ?? '';
        this.log(`${this.spec.name} exited with code ${exitCode}: ${lastLine}`);
      }
      this.backOffMs = backoffMs(crashes, FIRST_BACKOFF_MS, MAX_BACKOFF_MS);
      await pause(this.backOffMs, signal).catch(() => undefined);
    }
  }

  private async runOnce(signal: AbortSignal, attempted: () => void): Promise<number> {
    const lines: string[] = [];
    const output = (line: string): void => {
      if (line !== '' && lines.push(criLine(line)) > LOG_LINES) {
        lines.shift();
      }
    };
    const container = await this.backend
      .startContainer({ ...this.spec, output, signal })
      .catch((error: unknown) => {
        output(`"command failed" err=${JSON.stringify((error as Error).message)}`);
        return undefined;
      });
    const { name, image } = this.spec;
    const id = randomBytes(32).toString('hex');
    const created = { id, name, image, lines, isRunning: container !== undefined };
    this.containers = [...this.containers.slice(-1), created];
    const run = {
      containerID: `containerd://${id}`,
      startedAt: timestamp(Date.now()),
    };
    this.latest = { ...run, restartCount: (this.latest?.restartCount ?? -1) + 1 };
    this.container = container;
    attempted();
    let exitCode = 1;
    if (container !== undefined) {
      await unlessAborted(container.exited, signal).catch(() => container.stop(this.stopMode));
      exitCode = await container.exited;
    }
    this.container = undefined;
    created.isRunning = false;
    const reason = exitCode === 0 ? 'Completed' : 'Error';
    this.terminated = { ...run, exitCode, reason, finishedAt: timestamp(Date.now()) };
    return exitCode;
  }
}
