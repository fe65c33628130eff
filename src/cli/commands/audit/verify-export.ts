import { createReadStream } from 'node:fs';
import { chainHash, NO_ROWS } from '../../../database/audit-chain';
import { parseJson } from '../../../platform/plumbing/parse-json';
import type { AuditLine } from '../../api/api-types';

export type ExportEnd = Pick<AuditLine, 'tenantId' | 'seq' | 'hash'>;

export type ExportVerdict =
  | { readonly intact: true; readonly end: ExportEnd }
  | { readonly intact: false; readonly line: number; readonly reason: string };

function parse(text: string): Partial<AuditLine & { readonly end: ExportEnd }> | undefined {
  const value = parseJson(text);
  return typeof value === 'object' && value !== null ? value : undefined;
}

/** Splits on line feeds only. From Node.js 24, readline also splits on Unicode separators, which JSON does not escape. */
async function* linesOf(file: string): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of createReadStream(file, 'utf8') as AsyncIterable<string>) {
    const [first = '', ...others] = chunk.split('\n');
    const lines = [rest + first, ...others];
    rest = lines.pop() ?? '';
    yield* lines;
  }
  if (rest !== '') {
    yield rest;
  }
}

/** Verifies the hash chain of an audit export. A file that cannot be read throws, instead of failing the check. */
export async function verifyExport(file: string): Promise<ExportVerdict> {
  let line = 0;
  let { seq, hash } = NO_ROWS;
  let tenantId: string | undefined;
  let end: ExportEnd | undefined;
  const wrong = (reason: string): ExportVerdict => ({ intact: false, line, reason });
  for await (const text of linesOf(file)) {
    line += 1;
    const row = parse(text);
    if (row === undefined) {
      return wrong('invalid JSON');
    }
    if (end !== undefined) {
      return wrong('unexpected data after the end marker');
    }
    if (row.end !== undefined) {
      end = row.end;
      if (end.seq !== seq || end.hash !== hash || end.tenantId !== (tenantId ?? end.tenantId)) {
        return wrong(`rows are missing: expected ${String(end.seq)}, found ${String(seq)}`);
      }
      continue;
    }
    if (row.seq !== seq + 1 || row.prevHash !== hash) {
      return wrong(`row ${String(seq + 1)} is missing, or the previous row was changed`);
    }
    if (row.tenantId !== (tenantId ?? row.tenantId)) {
      return wrong('the row belongs to another tenant');
    }
    if (row.hash !== chainHash(hash, row as AuditLine)) {
      return wrong(`row ${String(row.seq)} was changed`);
    }
    seq = row.seq;
    hash = row.hash;
    tenantId = row.tenantId;
  }
  line += 1;
  return end === undefined ? wrong('the export is truncated: no end marker') : { intact: true, end };
}
