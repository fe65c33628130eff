/** Registers the template's image schematics with the Image Factory before any machine needs them. */
import type { Contribution } from '../model/cluster-plan';
import type { UnregisteredSchematic } from '../../schematic/schematic';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';

export const FACTORY_RETRY_MS = 60_000;

export function planSchematics({ unregistered, now }: ClusterSnapshot): Contribution {
  const isDue = ({ failure }: UnregisteredSchematic): boolean =>
    failure === undefined || now.getTime() - failure.at.getTime() >= FACTORY_RETRY_MS;
  const because = "the template's schematic is not registered with the Image Factory yet";
  const failures = unregistered
    .filter((one) => !isDue(one) && one.optional !== true)
    .map(({ failure }) => failure?.message ?? '');
  return {
    steps: unregistered
      .filter(isDue)
      .map(({ key, text }) => step('RegisterSchematic', 'the Image Factory', because, { key, text })),
    waiting: [...new Set(failures)].map((error) => ({
      on: 'the Image Factory',
      cause: 'ImageFactory',
      error,
    })),
  };
}
