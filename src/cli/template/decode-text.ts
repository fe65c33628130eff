/** Decodes a file as UTF-8, or as the UTF-16 with a byte order mark that Windows PowerShell writes. */
import { CliError } from '../cli-error';

type Encoding = 'UTF-8' | 'UTF-16LE' | 'UTF-16BE';

const MARKS: Readonly<Record<string, Encoding>> = { fffe: 'UTF-16LE', feff: 'UTF-16BE', efbbbf: 'UTF-8' };

/** The encoding that the byte order mark names, if there is one. */
export const markedEncoding = (bytes: Buffer): Encoding | undefined =>
  MARKS[bytes.toString('hex', 0, 2)] ?? MARKS[bytes.toString('hex', 0, 3)];

/** Returns the text without its byte order mark. A NUL is refused too, because UTF-16 without a mark has them. */
export function decodeText(bytes: Buffer, file: string): string {
  const encoding = markedEncoding(bytes) ?? 'UTF-8';
  const decode = (fatal: boolean): string => new TextDecoder(encoding, { fatal }).decode(bytes);
  const refuse = (text: string, fault: string): never => {
    const line = text.slice(0, text.search(/[\0\ufffd]/)).split(/\r\n?|\n/).length;
    throw new CliError(`${file}:${line}: line ${line} ${fault}`, { next: 'save the file as UTF-8' });
  };
  let text: string;
  try {
    text = decode(true);
  } catch {
    return refuse(decode(false), `is not valid ${encoding} text`);
  }
  return text.includes('\0') ? refuse(text, 'has a NUL, as UTF-16 without a byte order mark does') : text;
}
