/** Decodes a YAML file as UTF-8, or as the UTF-16 that Windows PowerShell writes. It never guesses another encoding. */
import { isUtf8 } from 'node:buffer';
import { CliError } from '../cli-error';

export function decodeText(bytes: Buffer, file: string): string {
  const invalid = (line: number, encoding: string): CliError =>
    new CliError(`${file}:${line}: line ${line} is not valid ${encoding}`, {
      next: 'save the file as UTF-8',
    });
  // YAML starts with a byte order mark or an ASCII character.
  const start = bytes.toString('hex', 0, 2);
  if (/^(?:fffe|feff|00..|..00)$/.test(start)) {
    const units = Buffer.from(bytes.subarray(0, bytes.length & ~1));
    const text =
      (/^(?:fe|00)/.test(start) ? units.swap16() : units).toString('utf16le') +
      (bytes.length % 2 === 0 ? '' : '\0');
    const broken = text.search(/[\0\p{Cs}]/u);
    if (broken >= 0) {
      throw invalid(text.slice(0, broken).split('\n').length, 'UTF-16');
    }
    return text.replace(/^\ufeff/, '');
  }
  if (!isUtf8(bytes) || bytes.includes(0)) {
    const lines = bytes.toString('latin1').split(/\r\n?|\n/);
    throw invalid(
      lines.findIndex((line) => line.includes('\0') || !isUtf8(Buffer.from(line, 'latin1'))) + 1,
      'UTF-8 text',
    );
  }
  return bytes.toString('utf8');
}
