/** Puts hostile texts into one field after another of a request that otherwise succeeds. */
import { unescape } from 'node:querystring';
import { findAccessRow } from '../../../src/domain/access/access-matrix';
import { UNSTORABLE } from '../../../src/domain/shared/unstorable';
import { RouteRegistry } from '../../../src/platform/http/route-registry';
import type { Answered } from '../api';
import type { ApiRequest, FilledApi } from './filled-api';
import { nameOf, OPERATIONS, valueAt, withText, type Field, type Operation } from './operations';
import { textsAfter, textsFor } from './texts';
import { checkpoint } from '../undo-log';
import { VARIANTS, type Variant } from './variants';

/** A sample has one text for each field: one that the schema accepts, if there is any. */
type Extent = 'sample' | 'all';

export const ROUTES_WITH_FIELDS: readonly (readonly [string, Operation])[] = OPERATIONS.filter(
  ({ fields }) => fields.length > 0,
).map((one) => [`${one.method} ${one.path}`, one]);

/** A refusal must have a code of ours. The framework's own begin with FST_. */
export const isFault = ({ status, body }: Answered): boolean =>
  status >= 500 || (status >= 400 && !/^(?!FST_)[A-Z_]+$/.test(String(body?.code)));

const has = (request: Variant, { part, path }: Field): boolean => valueAt(request[part], path) !== undefined;

const changed = (request: ApiRequest, field: Field, text: string): ApiRequest => ({
  ...request,
  [field.part]: withText(request[field.part], field, text),
});

/** Returns the server's faults, and whatever keeps a text from reaching the handler. */
export async function sweepRoute(filled: FilledApi, operation: Operation, extent: Extent): Promise<string[]> {
  const revert = await checkpoint(filled.api.sql);
  try {
    const listed = VARIANTS[operation.id] ?? [{}];
    const variants = typeof listed === 'function' ? await listed(filled) : listed;
    return await new RouteSweep(filled, operation, extent, await checkpoint(filled.api.sql)).run(variants);
  } finally {
    await revert();
  }
}

class RouteSweep {
  private readonly problems: string[] = [];
  private samples = 0;

  constructor(
    private readonly filled: FilledApi,
    private readonly operation: Operation,
    private readonly extent: Extent,
    private readonly revert: () => Promise<unknown>,
  ) {}

  async run(variants: readonly Variant[]): Promise<string[]> {
    const unvisited = new Set(this.operation.fields);
    for (const variant of variants) {
      const request = this.filled.requestFor(this.operation, variant);
      const fields = this.operation.fields.filter((field) =>
        variant === variants[0] ? field.part !== 'body' || has(request, field) : has(variant, field),
      );
      for (const field of fields) {
        unvisited.delete(field);
        await this.visit(request, field);
      }
      // This comes last, to show also that no earlier request has used up what the later ones needed.
      await this.sendUnchanged(request, variant);
    }
    return [
      ...this.problems,
      ...[...unvisited].map((field) => `${nameOf(field)} needs a value in variants.ts`),
    ];
  }

  private async visit(request: ApiRequest, field: Field): Promise<void> {
    const texts = textsFor(field);
    const suffixed = field.part === 'body' ? textsAfter(valueAt(request.body, field.path)) : [];
    const accepted = [...texts, ...suffixed].filter((text) => this.isAccepted(request, field, text));
    const sample = this.pick(accepted.length > 0 ? accepted : texts);
    if (this.extent === 'sample') {
      await this.sendTexts(request, field, [sample]);
      return;
    }
    await this.sendTexts(request, field, new Set([...texts, ...accepted]));
    // Another caller and a dry run have the same validation, and may take other paths after it.
    const { admin, operator } = this.filled;
    const other = { ...request, token: request.token === operator ? admin : operator };
    await this.sendTexts(other, field, this.isForBothRoles && accepted.length > 0 ? accepted : [sample]);
    if (accepted.length > 0 && this.operation.fields.some(({ path }) => path[0] === 'dryRun')) {
      await this.sendTexts({ ...request, query: { ...request.query, dryRun: 'true' } }, field, [sample]);
    }
  }

  /** Otherwise, a guard stops the other caller before the route's own code. */
  private get isForBothRoles(): boolean {
    const { access } = this.operation;
    const row = access && findAccessRow(access);
    const reach = { ...row?.managed, ...row?.reach };
    return reach.admin !== undefined && reach['platform-admin'] === 'any';
  }

  /** The choice differs between fields and routes, and is the same in every run. */
  private pick(texts: readonly string[]): string {
    this.samples += 1;
    return texts[(this.operation.id.length + this.samples) % texts.length]!;
  }

  private isAccepted(request: ApiRequest, field: Field, text: string): boolean {
    const route = this.filled.api.app.get(RouteRegistry).routes.find(({ id }) => id === this.operation.id);
    const decoded = field.part === 'body' ? text : unescape(text);
    return (
      !UNSTORABLE.test(decoded) &&
      route?.[field.part]?.safeParse(changed(request, field, decoded)[field.part]).success === true
    );
  }

  private async sendUnchanged(request: ApiRequest, { refusal, isEndless }: Variant): Promise<void> {
    if (!isEndless) {
      const { status, body, text } = await this.send(request);
      if (refusal === undefined ? status >= 400 : body?.code !== refusal) {
        this.problems.push(`the unchanged request got ${status}, and not ${refusal ?? 'a success'}: ${text}`);
      }
    }
  }

  private async sendTexts(request: ApiRequest, field: Field, texts: Iterable<string>): Promise<void> {
    for (const text of texts) {
      const answer = await this.send(changed(request, field, text));
      if (isFault(answer)) {
        const sent = `${JSON.stringify(text.slice(-30))} (${text.length} characters) in ${nameOf(field)}`;
        this.problems.push(`${sent} got ${answer.status} ${String(answer.body?.code)}`);
      }
    }
  }

  private async send(request: ApiRequest): Promise<Answered> {
    const answer = await this.filled.send(this.operation, request);
    if (this.operation.method !== 'GET' && (answer.status < 400 || answer.status >= 500)) {
      await this.revert();
    }
    return answer;
  }
}
