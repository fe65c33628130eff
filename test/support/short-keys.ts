import type { TestingModuleBuilder } from '@nestjs/testing';
import { RsaKeyPool } from '../../src/infrastructure/pki/rsa-key-pool';

/** Generates short service-account keys, and only on demand. Each of production's keys takes seconds. */
export const withShortKeys = (builder: TestingModuleBuilder): TestingModuleBuilder =>
  builder.overrideProvider(RsaKeyPool).useValue(new RsaKeyPool({ size: 0, modulusLength: 2048 }));
