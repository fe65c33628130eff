/** Shrinks a failing scenario by dropping whatever does not affect the failure. */
import { History, type Scenario } from './scenario';

const MOST_ATTEMPTS = 200;

/** Two failures are the same when the same invariant broke. */
const breach = (sentence: string | undefined): string | undefined => sentence?.split(':')[0];

export async function shrink(course: Scenario, broken: string): Promise<Scenario> {
  let shortest = course;
  let attempts = 0;
  const stillBreaks = async (shorter: Scenario): Promise<boolean> => {
    attempts += 1;
    const found = await History.live(shorter);
    return breach(found.broken) === breach(broken);
  };
  for (let hasShrunk = true; hasShrunk && attempts < MOST_ATTEMPTS; ) {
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

function* shorterOnes(course: Scenario): Generator<Scenario> {
  const { clusters, incidents } = course;
  if (clusters.length > 1) {
    yield { ...course, clusters: clusters.slice(0, 1) };
    yield { ...course, clusters: clusters.slice(1) };
  }
  const half = Math.ceil(incidents.length / 2);
  if (half > 1) {
    yield { ...course, incidents: incidents.slice(0, half) };
    yield { ...course, incidents: incidents.slice(half) };
  }
  for (const incident of incidents) {
    yield { ...course, incidents: incidents.filter((one) => one !== incident) };
  }
  for (const cluster of clusters.filter(({ workers }) => workers > 0)) {
    yield { ...course, clusters: clusters.map((one) => (one === cluster ? { ...one, workers: 0 } : one)) };
  }
}
