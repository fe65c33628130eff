/** Drives the cluster under test as a user does: with the CLI, the REST API and a kubeconfig. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isFinal, type Operation } from '../../src/cli/api/api-types';
import type { Installation } from '../e2e/support/installation';
import { KubeconfigClient } from '../support/kubeconfig-client';
import type { TalosMachine } from './machines';
import type { SuiteOptions } from './options';
import { CLUSTER, initialState, renderTemplate, type DesiredState } from './template';

const POLL_MS = 3_000;

export class TestCluster {
  /** Whether Quorate accepted a template, and has not deleted its cluster. */
  created = false;
  /** What the last sync asked for. */
  desired: DesiredState;
  private deadline = 0;
  private client: KubeconfigClient | undefined;

  /** @param assertSupplied throws when the source of the machines has failed, which ends every wait. */
  constructor(
    readonly installation: Installation,
    readonly machines: readonly TalosMachine[],
    readonly options: SuiteOptions,
    private readonly assertSupplied: () => void = () => undefined,
  ) {
    this.desired = initialState(options);
  }

  /** @param extraMs what the stage must wait for by design. */
  startStage(extraMs = 0): void {
    this.deadline = Date.now() + this.options.stageMinutes * 60_000 + extraMs;
  }

  /** Prints a line of progress. */
  report(message: string): void {
    process.stderr.write(`     ${new Date().toISOString().slice(11, 19)} ${message}\n`);
  }

  /** Retries until `check` stops throwing or the stage runs out of time. */
  async eventually<T>(what: string, check: () => Promise<T>, pollMs = POLL_MS): Promise<T> {
    for (;;) {
      try {
        return await check();
      } catch (cause) {
        if (Date.now() >= this.deadline) {
          throw new Error(`Timed out waiting for ${what}.`, { cause });
        }
      }
      this.assertSupplied();
      await sleep(pollMs);
    }
  }

  async cli(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.installation.cli(...args);
    assert.equal(code, 0, `quorate ${args.join(' ')} exited with ${code}:\n${stderr}${stdout}`);
    return stdout;
  }

  async get<T>(path: string): Promise<T> {
    const { status, body } = await this.installation.api(`/tenants/demo${path}`);
    assert.equal(status, 200, `GET ${path} returned ${status}`);
    return body as T;
  }

  /** Runs a command that starts an operation, and returns the finished operation. */
  async operate(...args: string[]): Promise<Operation> {
    return this.follow(await this.cli(...args, '-o', 'json'));
  }

  async sync(change: Partial<DesiredState> = {}): Promise<Operation> {
    return this.follow(await this.startSync(change));
  }

  /** Returns the operation as JSON, without waiting for it. */
  async startSync(change: Partial<DesiredState>): Promise<string> {
    this.desired = { ...this.desired, ...change };
    const file = join(this.installation.dir, 'template.yaml');
    writeFileSync(file, renderTemplate(this.options, this.machines, this.desired));
    const started = await this.cli('template', 'sync', '-f', file, '--yes', '-o', 'json');
    this.created = true;
    return started;
  }

  /**
   * Calls Kubernetes through the gateway. Retries only while the API server is unavailable, or answers 403 because it has
   * just started and has not loaded the role bindings.
   */
  async kubernetes(method: string, path: string, body?: object): Promise<{ status: number; body: unknown }> {
    this.client ??= new KubeconfigClient(await this.cli('cluster', 'kubeconfig', CLUSTER, '--ttl', '24h'));
    return this.eventually(`Kubernetes to answer ${method} ${path}`, async () => {
      const response = await this.client?.call(method, path, body);
      assert.ok(
        response && response.status < 500 && ![403, 429].includes(response.status),
        `HTTP status: ${response?.status ?? 'none'}`,
      );
      return response;
    });
  }

  async explain(): Promise<string> {
    return this.created ? this.cli('cluster', 'explain', CLUSTER) : 'Quorate has no cluster.';
  }

  /** The next call of Kubernetes fetches a new kubeconfig. */
  forgetKubeconfig(): void {
    this.client = undefined;
  }

  private follow(operationJson: string): Promise<Operation> {
    const { id, kind } = JSON.parse(operationJson) as Operation;
    assert.ok(id, `The command returned no operation: ${operationJson}`);
    let shown = '';
    return this.eventually(`operation ${kind}`, async () => {
      const operation = await this.get<Operation>(`/operations/${id}`);
      const message = operation.error?.message ?? operation.message;
      if (message !== shown) {
        shown = message;
        this.report(message);
      }
      assert.ok(isFinal(operation), `Still ${operation.state}: ${message}`);
      return operation;
    });
  }
}
