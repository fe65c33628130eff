/** Starts the components of a process in order, and stops them in reverse. */
import { Injectable, Logger } from '@nestjs/common';

/** Stages in start order. They stop in reverse, so requests end first and the database last. */
export const STAGES = ['database', 'relay', 'gateways', 'workers', 'http'] as const;
export type Stage = (typeof STAGES)[number];

export interface Part {
  readonly name: string;
  readonly stage: Stage;
  start?(): Promise<void>;
  /** Ends work in flight, within the process's shutdown deadline. */
  stop?(): Promise<void>;
}

@Injectable()
export class Lifecycle {
  private readonly logger = new Logger(Lifecycle.name);
  private readonly parts: Part[] = [];
  private readonly started: Part[] = [];
  private stopping: Promise<void> | undefined;

  /** Registers a component. Call it before `start`, usually in a constructor or in onModuleInit. */
  register(part: Part): void {
    this.parts.push(part);
  }

  /** If a component fails to start, stops the earlier ones and rethrows the error. */
  async start(): Promise<void> {
    for (const stage of STAGES) {
      for (const part of this.parts.filter((p) => p.stage === stage)) {
        if (this.stopping !== undefined) {
          return;
        }
        this.started.push(part);
        try {
          await part.start?.();
        } catch (error) {
          await this.stop();
          throw error;
        }
      }
    }
  }

  /** Safe to call twice. If one component fails to stop, the others are still stopped. */
  stop(): Promise<void> {
    this.stopping ??= this.stopAll();
    return this.stopping;
  }

  private async stopAll(): Promise<void> {
    for (const stage of [...STAGES].reverse()) {
      const parts = this.started.filter((part) => part.stage === stage);
      await Promise.all(parts.map((part) => this.stopPart(part)));
    }
  }

  private async stopPart(part: Part): Promise<void> {
    try {
      await part.stop?.();
    } catch (error) {
      this.logger.error(`${part.name} did not stop cleanly`, error);
    }
  }
}
