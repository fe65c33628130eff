/** Collects all errors and warnings of one input, with source positions. */
import { counted } from '../shared/counted';
import type { Violation } from '../shared/errors';
import { locateIn } from './locate-in';
import type { Place, YamlNode } from './yaml-tree';

export type Fault = Omit<Violation, keyof Place>;

/** Errors beyond this limit are only counted. */
const MAX_FAULTS = 200;

export class Report {
  /** The total number of nodes that alias expansion has added. */
  aliasNodes = 0;
  /** The total length of the text that alias expansion has added. */
  aliasCharacters = 0;
  private readonly refused: Violation[] = [];
  private readonly warned: Violation[] = [];
  private readonly places = new Map<string, Place>();
  private readonly contents = new Map<string, readonly YamlNode[]>();
  private unlisted = 0;

  refuse(at: Place | undefined, fault: Fault): void {
    if (this.refused.length >= MAX_FAULTS) {
      this.unlisted += 1;
      return;
    }
    this.refused.push({ ...at, ...fault });
  }

  warn(at: Place | undefined, fault: Fault): void {
    if (this.warned.length < MAX_FAULTS) {
      this.warned.push({ ...at, ...fault });
    }
  }

  remember(path: string, at: Place): void {
    this.places.set(path, at);
  }

  /** Stores the documents at a path, so that `locate` can find positions in them. */
  rememberContent(path: string, documents: readonly YamlNode[]): void {
    this.contents.set(path, documents);
  }

  /** Accepts `Cluster.patches[0]`, or a path inside its content: `Cluster.patches[0]: machine.files.0`. */
  locate(path: string): Place | undefined {
    const [outer = '', ...inner] = path.split(': ');
    const documents = this.contents.get(outer);
    return inner.length === 0 || documents === undefined
      ? this.places.get(path)
      : locateIn(documents, inner.join(': '));
  }

  get knownPlaces(): ReadonlyMap<string, Place> {
    return this.places;
  }

  get violations(): readonly Violation[] {
    const sorted = [...this.refused].sort(byPlace);
    return this.unlisted === 0 ? sorted : [...sorted, tooMany(this.unlisted)];
  }

  get warnings(): readonly Violation[] {
    return [...this.warned].sort(byPlace);
  }
}

function byPlace(a: Violation, b: Violation): number {
  const sameFile = (a.file ?? '') === (b.file ?? '');
  return sameFile ? (a.line ?? 0) - (b.line ?? 0) || (a.column ?? 0) - (b.column ?? 0) : 0;
}

const tooMany = (count: number): Violation => ({
  path: '',
  code: 'TOO_MANY_FAULTS',
  reason: `${counted(count, 'more error is', 'more errors are')} not listed.`,
  remedy: 'Fix the listed errors and validate again.',
});
