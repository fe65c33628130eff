/** When each component of a machine has worked. */
import { STATIC_PODS } from './kubernetes-parts';

/** A static pod works only on an etcd voter whose API server serves. `node` is a worker's Ready Node. */
export const SERVICE_COMPONENTS = [...STATIC_PODS, 'node'] as const;
export type ServiceComponent = (typeof SERVICE_COMPONENTS)[number];

export class Service {
  private readonly since = new Map<ServiceComponent, number>();
  private readonly until = new Map<ServiceComponent, number>();

  sample(now: number, works: (component: ServiceComponent) => boolean): void {
    for (const component of SERVICE_COMPONENTS) {
      if (works(component)) {
        this.since.set(component, this.since.get(component) ?? now);
        this.until.set(component, now);
      } else {
        this.since.delete(component);
      }
    }
  }

  /** Whether it has worked without a break since `time`. */
  worksSince(component: ServiceComponent, time: number): boolean {
    return (this.since.get(component) ?? Infinity) <= time;
  }

  /** Whether it has worked at some moment since `time`. */
  workedSince(component: ServiceComponent, time: number): boolean {
    return (this.until.get(component) ?? -Infinity) >= time;
  }
}
