/** A simulated Image Factory. It computes real schematic IDs, but builds no images. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { OFFICIAL_EXTENSIONS } from './official-extensions';

export const EMPTY_SCHEMATIC = '376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba';

const texts = z.array(z.string()).default([]);
const Schematic = z.strictObject({
  overlay: z
    .strictObject({
      image: z.string(),
      name: z.string(),
      options: z.record(z.string(), z.unknown()).optional(),
    })
    .optional(),
  customization: z
    .strictObject({
      extraKernelArgs: texts,
      systemExtensions: z.strictObject({ officialExtensions: texts }).prefault({}),
    })
    .prefault({}),
});

/** Returns a schematic's ID and the canonical text that it is the hash of. */
export function identifySchematic(given: string): { readonly id: string; readonly text: string } {
  const { overlay, customization } = Schematic.parse(parse(given) ?? {});
  const { extraKernelArgs, systemExtensions } = customization;
  const text = stringify(
    {
      overlay,
      customization: {
        ...(extraKernelArgs.length > 0 && { extraKernelArgs }),
        ...(systemExtensions.officialExtensions.length > 0 && { systemExtensions }),
      },
    },
    { indent: 4, lineWidth: 0, singleQuote: true },
  );
  return { id: createHash('sha256').update(text).digest('hex'), text };
}

export const overlayOf = (text = ''): string | undefined => Schematic.parse(parse(text) ?? {}).overlay?.name;

/** The text is absent from the state files of earlier releases. */
type Stored = readonly [id: string, extensions: readonly string[], text?: string];

export class ImageFactory {
  /** A new factory has no schematics, not even the empty one. */
  private readonly schematics = new Map<string, Stored>();

  constructor(private readonly file: string) {
    if (existsSync(file)) {
      const kept = JSON.parse(readFileSync(file, 'utf8')) as Stored[];
      kept.forEach((stored) => this.schematics.set(stored[0], stored));
    }
  }

  register(given: string): string {
    const { id, text } = identifySchematic(given);
    if (!this.schematics.has(id)) {
      const { officialExtensions } = Schematic.parse(parse(text)).customization.systemExtensions;
      this.schematics.set(id, [id, officialExtensions, text]);
      writeFileSync(`${this.file}.next`, JSON.stringify([...this.schematics.values()]), { mode: 0o600 });
      renameSync(`${this.file}.next`, this.file);
    }
    return id;
  }

  /** Returns undefined if the schematic is not registered. */
  extensionsOf(id: string): readonly string[] | undefined {
    return this.schematics.get(id)?.[1];
  }

  textOf(id: string): string | undefined {
    return this.schematics.get(id)?.[2];
  }

  listExtensions(): { readonly name: string; readonly description: string }[] {
    return OFFICIAL_EXTENSIONS.map((name) => ({ name: `siderolabs/${name}`, description: 'simulated' }));
  }
}

/** The schematic of a factory installer; undefined for other images. */
export function schematicOfImage(image: string | undefined): string | undefined {
  return /installer(?:-secureboot)?\/([0-9a-f]{64}):/.exec(image ?? '')?.[1];
}
