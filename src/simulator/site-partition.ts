/** A network partition: the machines of one site reach no machine of another. Programs outside still reach them all. */
import { EventEmitter } from 'node:events';

export class SitePartition extends EventEmitter<{ change: [] }> {
  private site: string | undefined;

  constructor() {
    super();
    // Every etcd cluster or member listens.
    this.setMaxListeners(0);
  }

  /** Without a site, the partition ends. */
  cutOff(site: string | undefined): void {
    this.site = site;
    this.emit('change');
  }

  separates(one: string | undefined, other: string | undefined): boolean {
    return this.site !== undefined && (one === this.site) !== (other === this.site);
  }
}
