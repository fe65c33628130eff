/** Shrinks a failing scenario by dropping whatever does not affect the failure. */
import { Simulation, type Scenario } from './scenario';

const MOST_ATTEMPTS = 200;

/** Two failures are the same when the same invariant broke. */
const breach = (sentence: string | undefined): string | undefined => sentence?.split(':')[0];

export async function shrink(scenario: Scenario, broken: string): Promise<Scenario> {
  let shortest = scenario;
  let attempts = 0;
  const stillBreaks = async (shorter: Scenario): Promise<boolean> => {
    attempts += 1;
    const found = await Simulation.run(shorter);
    return breach(found.broken) === breach(broken);
  };
  for (let hasShrunk = true; hasShrunk && attempts < MOST_ATTEMPTS;) {
    hasShrunk = false;
    for (const shorter of shorterOnes(shortest)) {
      if (await stillBreaks(shorter)) {
        shortest = shorter;
        hasShrunk = true;
        break;
      }
    }
  }
  return shortest;
}

function* shorterOnes(scenario: Scenario): Generator<Scenario> {
  const { clusters, incidents, neverFixed = [] } = scenario;
  if (clusters.length > 1) {
    yield { ...scenario, clusters: clusters.slice(0, 1) };
    yield { ...scenario, clusters: clusters.slice(1) };
  }
  const half = Math.ceil(incidents.length / 2);
  if (half > 1) {
    yield { ...scenario, incidents: incidents.slice(0, half) };
    yield { ...scenario, incidents: incidents.slice(half) };
  }
  for (const incident of incidents) {
    yield { ...scenario, incidents: incidents.filter((one) => one !== incident) };
  }
  for (const command of neverFixed) {
    yield { ...scenario, neverFixed: neverFixed.filter((one) => one !== command) };
  }
  for (const cluster of clusters.filter(({ workers }) => workers > 0)) {
    yield { ...scenario, clusters: clusters.map((one) => (one === cluster ? { ...one, workers: 0 } : one)) };
  }
}
