/** The invariant that Quorate does not try for ever, while no fault happens and no person acts. */
import type { Row } from '../database/match-row';
import type { World } from '../universe/world';
import { identityOf } from '../universe/world-secrets';

const MINUTE = 60_000;
/** For each wanted member: the attempts of a change, and one machine for a repair. */
const MACHINES_PER_MEMBER = 6;
/** Longer than the slowest phase of a move. */
const TWO_VOTERS_MS = 45 * MINUTE;

interface Effort {
  /** It changes with each command that may begin another attempt. */
  readonly commands: string;
  readonly machinesBefore: number;
  twoVotersSince: number;
}

export class BoundedEffort {
  private readonly efforts = new Map<unknown, Effort>();

  constructor(private readonly world: World) {}

  /** Call it regularly, once the faults have ended. */
  check(cluster: Row): void {
    const { center, clock, database, platformId } = this.world;
    const { id, name, generation, upgradeRetriedAt, restore, move } = cluster;
    const machines = center.machines.filter((m) => m.clusterId === id && m.ownerId === platformId);
    const forced = machines.filter(({ isForced }) => isForced).length;
    const commands = JSON.stringify([
      generation,
      upgradeRetriedAt,
      restore === null,
      (move as Row | null)?.['at'],
      forced,
    ]);
    const known = this.efforts.get(id);
    const effort =
      known?.commands === commands
        ? known
        : { commands, machinesBefore: machines.length, twoVotersSince: clock.now };
    this.efforts.set(id, effort);

    const [set] = database.table('machineSet').find({ where: { clusterId: id, role: 'control-plane' } });
    const made = machines.length - effort.machinesBefore;
    if (made > MACHINES_PER_MEMBER * (set?.['replicas'] as number)) {
      this.world.break(`makesFewMachines: ${name as string} has got ${made} machines since its last command`);
    }
    const etcd = center.etcds.get(identityOf(id as string));
    if (etcd?.voters.length !== 2 || !etcd.isAvailable || this.isHeld(cluster)) {
      effort.twoVotersSince = clock.now;
    } else if (clock.now - effort.twoVotersSince > TWO_VOTERS_MS) {
      this.world.break(
        `endsTwoVoters: ${name as string} has had two voters for ${TWO_VOTERS_MS / MINUTE} minutes`,
      );
    }
  }

  /** Whether the cluster is paused or frozen, or waits for a provider to create or destroy a machine. */
  private isHeld({ id: clusterId, pause }: Row): boolean {
    const { database, center, platformId } = this.world;
    const awaitsProvider = ({ id, gateOpenedAt }: Row): boolean =>
      gateOpenedAt !== null || !center.machines.some(({ requestId }) => requestId === id);
    return (
      pause !== null ||
      database.table('platformFreeze').rows.length > 0 ||
      database
        .table('machineRequest')
        .find({ where: { clusterId, tenantId: platformId } })
        .some(awaitsProvider)
    );
  }
}
