import { currentReach } from '../../database/cluster-reach';
import { clusterNotFound } from '../../domain/access/cluster-not-found';

export function existing<T>(cluster: T | undefined, name: string): T {
  if (cluster === undefined) {
    throw clusterNotFound(name, currentReach()?.granted);
  }
  return cluster;
}
