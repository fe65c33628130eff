/** A simulated Image Factory. It computes real schematic IDs, but builds no images. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { OFFICIAL_EXTENSIONS } from './official-extensions';

export const EMPTY_SCHEMATIC = '376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba';

const texts = z.array(z.string()).default([]);
const Schematic = z.strictObject({
  customization: z
    .strictObject({
      extraKernelArgs: texts,
      systemExtensions: z.strictObject({ officialExtensions: texts }).prefault({}),
    })
    .prefault({}),
});

export class ImageFactory {
  /** Extensions by schematic ID. A new factory has none, not even the empty schematic. */
  private readonly schematics = new Map<string, readonly string[]>();

  constructor(private readonly file: string) {
    if (existsSync(file)) {
      const kept = JSON.parse(readFileSync(file, 'utf8')) as [string, string[]][];
      kept.forEach(([id, extensions]) => this.schematics.set(id, extensions));
    }
  }

  register(text: string): string {
    const { customization } = Schematic.parse(parse(text) ?? {});
    const { extraKernelArgs, systemExtensions } = customization;
    const canonical = stringify(
      {
        customization: {
          ...(extraKernelArgs.length > 0 && { extraKernelArgs }),
          ...(systemExtensions.officialExtensions.length > 0 && { systemExtensions }),
        },
      },
      { indent: 4, lineWidth: 0, singleQuote: true },
    );
    const id = createHash('sha256').update(canonical).digest('hex');
    if (!this.schematics.has(id)) {
      this.schematics.set(id, systemExtensions.officialExtensions);
      writeFileSync(`${this.file}.next`, JSON.stringify([...this.schematics]), { mode: 0o600 });
      renameSync(`${this.file}.next`, this.file);
    }
    return id;
  }

  /** Returns undefined if the schematic is not registered. */
  extensionsOf(id: string): readonly string[] | undefined {
    return this.schematics.get(id);
  }

  listExtensions(): { readonly name: string; readonly description: string }[] {
    return OFFICIAL_EXTENSIONS.map((name) => ({ name: `siderolabs/${name}`, description: 'simulated' }));
  }
}

/** The schematic of a factory installer; undefined for other images. */
export function schematicOfImage(image: string | undefined): string | undefined {
  return /installer(?:-secureboot)?\/([0-9a-f]{64}):/.exec(image ?? '')?.[1];
}
