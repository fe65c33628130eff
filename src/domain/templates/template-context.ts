/** State shared by all template readers: the report and the attached files. */
import { MIB } from '../shared/units';
import type { SizeTier } from '../sizes/size-tiers';
import type { Fault, Report } from '../yaml/report';
import type { YamlNode } from '../yaml/yaml-tree';
import { inMib } from '../yaml/yaml-limits';

export interface TemplateContext {
  readonly report: Report;
  /** File contents by normalized relative path. */
  readonly files: ReadonlyMap<string, string>;
  readonly depth: number;
  readonly mayExist?: true;
  /** The installation's sizes, including retired ones; `unknown` without a server. */
  readonly sizes: readonly SizeTier[] | 'unknown';
  /** Caches parsed files, so that each is parsed and its errors are reported once. */
  readonly parsedFiles: Map<string, readonly YamlNode[]>;
  readonly budget: ContentBudget;
  /** The template's Talos version without `v`, if it is valid. */
  readonly talosVersion?: string;
  readonly managed: boolean;
}

export const MAX_CONTENT_CHARACTERS = 32 * MIB;
export const MAX_CONTENTS = 10_000;

/** Limits the total size of a template's patches and manifests. A file counts each time it is referenced. */
export class ContentBudget {
  private characters = 0;
  private contents = 0;

  /** Returns false once the budget is exceeded. */
  take(characters: number): boolean {
    this.characters += characters;
    this.contents += 1;
    return this.characters <= MAX_CONTENT_CHARACTERS && this.contents <= MAX_CONTENTS;
  }

  get fault(): Omit<Fault, 'path'> {
    return {
      code: 'CONTENT_TOO_LARGE',
      reason: `This makes ${this.contents} patches and manifests with ${inMib(this.characters)}; the limits are ${MAX_CONTENTS} and ${inMib(MAX_CONTENT_CHARACTERS)}.`,
      remedy:
        'A file counts each time it is named. Name shared patches once, in the Cluster or Workers document.',
    };
  }
}
