import { z } from 'zod';
import { ImageFactory } from '../../modules/releases/ports/image-factory';
import { callImageFactory, unavailable, type ImageFactoryOptions } from './call-image-factory';

const Versions = z.array(z.string().max(64)).max(10_000);

export class HttpImageFactory extends ImageFactory {
  constructor(private readonly options: ImageFactoryOptions) {
    super();
  }

  async listVersions(signal: AbortSignal): Promise<readonly string[]> {
    const { data } = Versions.safeParse(await callImageFactory(this.options, { path: 'versions', signal }));
    if (data === undefined) {
      throw unavailable('the response is not a list of versions');
    }
    return data;
  }
}
