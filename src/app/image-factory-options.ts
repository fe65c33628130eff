import type { ImageFactoryOptions } from '../infrastructure/image-factory/call-image-factory';
import type { ConfigValues } from '../platform/config/config';
import { outboundProxy } from '../platform/network/proxy/http-proxy';

export const imageFactoryOptions = (values: ConfigValues): ImageFactoryOptions | undefined =>
  values.IMAGE_FACTORY_URL === undefined
    ? undefined
    : { url: values.IMAGE_FACTORY_URL, proxy: outboundProxy(values) };
