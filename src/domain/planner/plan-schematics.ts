/** Shows the Image Factory what the template asks for, before anything is to be made from it. */
import type { Contribution } from './cluster-plan';
import type { UnregisteredSchematic } from '../schematic/schematic';
import type { ClusterSnapshot } from './cluster-snapshot';
import { step } from './cluster-step';

/** A factory that did not answer is asked again after this; everything else goes on meanwhile. */
export const FACTORY_AGAIN_MS = 60_000;

export function planSchematics({ unregistered, now }: ClusterSnapshot): Contribution {
  const isDue = ({ failure }: UnregisteredSchematic): boolean =>
    failure === undefined || now.getTime() - failure.at.getTime() >= FACTORY_AGAIN_MS;
  const because = 'the template asks for an image that the Image Factory does not know yet';
  return {
    steps: unregistered
      .filter(isDue)
      .map(({ key, text }) => step('RegisterSchematic', 'the Image Factory', because, { key, text })),
    waiting: unregistered
      .filter((one) => !isDue(one) && one.optional !== true)
      .map(({ failure }) => ({ on: 'the Image Factory', message: failure?.message ?? '' })),
  };
}
