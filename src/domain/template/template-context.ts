/** What every reader of a template shares: the report, and the files that were sent beside the template. */
import type { Fault, Report } from '../yaml/report';
import type { YamlNode } from '../yaml/yaml-tree';
import { inMib, MIB } from '../yaml/yaml-limits';

export interface TemplateContext {
  readonly report: Report;
  /** Normalized relative path to text. */
  readonly files: ReadonlyMap<string, string>;
  /** As in `TemplateInput`. */
  readonly depth: number;
  readonly mayExist?: true;
  /** Files that were read already, so that one that is named often is parsed, and its faults told, once. */
  readonly parsedFiles: Map<string, readonly YamlNode[]>;
  readonly budget: ContentBudget;
  /** Without v, when legible. */
  readonly talosVersion?: string;
  readonly managed: boolean;
}

export const MAX_CONTENT_CHARACTERS = 32 * MIB;
export const MAX_CONTENTS = 10_000;

/** All patches and manifests of one template together: a large file that is named a thousand times counts each time. */
export class ContentBudget {
  private characters = 0;
  private contents = 0;

  /** False from the content on that no longer fits. */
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
