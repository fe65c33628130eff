export function largeManifest(kilobytes: number, word?: string): string;
export function largeTemplate(options: {
  name: string;
  kilobytes: number;
  machines: number;
  word?: string;
}): { template: string; files: Record<string, string> };
