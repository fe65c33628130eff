import { z } from 'zod';
import { Schematics } from '../../reconcile/ports/schematics';
import { callImageFactory, unavailable, type ImageFactoryOptions } from './call-image-factory';

/** Validated, because the ID becomes part of an image name. */
const Registered = z.object({ id: z.string().regex(/^[0-9a-f]{64}$/) });

export class HttpSchematics extends Schematics {
  /** `options` is undefined if no Image Factory is configured. */
  constructor(private readonly options: ImageFactoryOptions | undefined) {
    super();
  }

  async register(text: string): Promise<string> {
    if (this.options === undefined) {
      throw unavailable('IMAGE_FACTORY_URL is not set');
    }
    const answer = await callImageFactory(this.options, { path: 'schematics', body: text });
    const { data } = Registered.safeParse(answer);
    if (data === undefined) {
      throw unavailable('the response is not a schematic ID');
    }
    return data.id;
  }
}
