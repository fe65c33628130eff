/**
 * Resolves each machine's image. No machine is requested, configured or upgraded with a schematic until the Image
 * Factory has registered it.
 */
import { createHash } from 'node:crypto';
import {
  isPlain,
  PLAIN_SCHEMATIC,
  printSchematic,
  wantedSchematic,
  type Schematic,
  type UnregisteredSchematic,
} from '../../../domain/schematic/schematic';
import { patchesInstaller } from '../../../domain/templates/patches-installer';
import type { ClusterRow, ClusterRows, MachineRow } from '../cluster-rows';
import { withLinkArgs } from '../../../domain/link/join-configuration';

export interface WantedImage {
  /** The image schematic that the template asks for. If absent, the machine keeps its current image. */
  readonly wanted?: string;
  /** An image schematic to use whenever the machine is installed or upgraded anyway. It triggers no upgrade itself. */
  readonly preferred?: string;
  /** The machine's image schematic, as long as it is not registered with the Image Factory. */
  readonly missing?: UnregisteredSchematic;
  /** The key under which the Image Factory's response to the schematic is stored. */
  readonly key?: string;
}

type ImageOwner = Pick<MachineRow, 'id' | 'linkArgs' | 'history' | 'requestedSchematic'>;

export function wantedImage(
  cluster: ClusterRow,
  factory: string | undefined,
  setName: string,
  machine?: ImageOwner,
): WantedImage {
  const { spec } = cluster;
  const schematic = withLinkArgs(wantedSchematic(spec, setName, machine?.id), machine?.linkArgs, spec);
  if (schematic !== undefined) {
    return imageOf(cluster, factory, { ...schematic, overlay: machine?.history.overlay });
  }
  return machine === undefined ? {} : unnamedImage(cluster, factory, setName, machine);
}

const imageOf = (
  { schematics }: ClusterRow,
  factory: string | undefined,
  schematic: Schematic,
): WantedImage =>
  isPlain(schematic) ? { wanted: PLAIN_SCHEMATIC } : registration(schematics, factory, schematic);

/** The image of a machine for which the template names none. */
function unnamedImage(
  cluster: ClusterRow,
  factory: string | undefined,
  setName: string,
  machine: ImageOwner,
): WantedImage {
  const mayReturn =
    machine.history.isBootBlocked === true && !patchesInstaller(cluster.spec, setName, machine.id);
  const former = mayReturn ? formerSchematic(machine) : undefined;
  // A linked machine needs an image with SideroLink kernel arguments, or it would not reconnect after a reset.
  const plain = { extensions: [], kernelArgs: machine.linkArgs ?? [] };
  if (former === '' || former === PLAIN_SCHEMATIC) {
    return imageOf(cluster, factory, { ...plain, overlay: machine.history.overlay });
  }
  if (former !== undefined) {
    return { wanted: former };
  }
  if (machine.linkArgs === undefined || ownSchematic(machine) !== PLAIN_SCHEMATIC) {
    return {};
  }
  const { wanted, ...image } = registration(cluster.schematics, factory, plain);
  return { ...image, ...(wanted !== undefined && { preferred: wanted }) };
}

/**
 * A machine keeps its image if the template names none, unless it cannot finish booting that image. It then returns to the
 * last one that it could boot. If it was created with the template's image, that is the plain one. A machine
 * that an earlier release left waiting has no such record, so upgrading Quorate does not reboot it.
 */
function formerSchematic({
  history: { schematicId, bootedSchematicId, awaitsFirstBoot },
  requestedSchematic,
}: ImageOwner): string | undefined {
  if (awaitsFirstBoot === true && requestedSchematic !== undefined) {
    return PLAIN_SCHEMATIC;
  }
  return bootedSchematicId === schematicId ? undefined : bootedSchematicId;
}

const ownSchematic = ({ history: { schematicId = '' } }: Pick<MachineRow, 'history'>): string =>
  schematicId === '' ? PLAIN_SCHEMATIC : schematicId;

function registration(
  schematics: ClusterRow['schematics'],
  factory: string | undefined,
  schematic: Schematic,
): WantedImage {
  const text = printSchematic(schematic);
  // The schematic's key includes the Image Factory's host, so that it is registered again if the factory changes.
  const key = `${factory ?? ''} ${createHash('sha256').update(text).digest('hex')}`.trim();
  const answer = schematics[key];
  return answer !== undefined && 'id' in answer
    ? { key, wanted: answer.id }
    : { key, missing: { key, text, ...answer } };
}

/** Returns the template's image schematic if it has one, or else the one that the machine came with. */
export function schematicIdFor(
  { cluster, sets }: ClusterRows,
  factory: string | undefined,
  machine: MachineRow,
): string {
  const set = sets.find(({ id }) => id === machine.setId);
  const { wanted, preferred, missing } = wantedImage(cluster, factory, set?.name ?? '', machine);
  return wanted ?? preferred ?? missing?.key ?? ownSchematic(machine);
}

/** Adds the image for new machines to each set, and the SideroLink kernel arguments to linked machines. */
export function withImages(
  rows: ClusterRows,
  factory: string | undefined,
  linkArgs?: readonly string[],
): ClusterRows {
  const sets = rows.sets.map((set) => {
    const { wanted, missing } = wantedImage(rows.cluster, factory, set.name);
    return {
      ...set,
      ...(wanted !== undefined && { schematicId: wanted }),
      ...(missing && { awaitsImage: true as const }),
    };
  });
  const machines = rows.machines.map((m) => (m.linked && linkArgs ? { ...m, linkArgs } : m));
  return { ...rows, sets, machines };
}

/**
 * Registers the default schematic, because a private Image Factory serves only registered ones. A failure blocks no
 * machine: the schematic's ID is fixed, and the factory may have it already.
 */
function plainImage({ cluster, sets, machines }: ClusterRows, factory: string): WantedImage {
  const image = registration(cluster.schematics, factory, { extensions: [], kernelArgs: [] });
  const installed = machines.filter(({ history }) => history.healthyAt !== undefined).length;
  const allInstalled = installed >= sets.reduce((sum, { replicas }) => sum + replicas, 0);
  return image.missing && allInstalled ? { ...image, missing: { ...image.missing, optional: true } } : image;
}

function allWanted(rows: ClusterRows, factory: string | undefined): WantedImage[] {
  const { cluster, sets, machines } = rows;
  const nameOf = new Map(sets.map(({ id, name }) => [id, name]));
  return [
    ...(factory === undefined ? [] : [plainImage(rows, factory)]),
    ...sets.filter((set) => !set.retired).map(({ name }) => wantedImage(cluster, factory, name)),
    ...machines.map((m) => wantedImage(cluster, factory, nameOf.get(m.setId) ?? '', m)),
  ];
}

export function outdatedSchematics(rows: ClusterRows, factory: string | undefined): string[] {
  const wanted = new Set(allWanted(rows, factory).map(({ key }) => key));
  return Object.keys(rows.cluster.schematics).filter((key) => !wanted.has(key));
}

/** Lists the template's distinct image schematics that are not registered with the Image Factory yet. */
export function unregistered(rows: ClusterRows, factory: string | undefined): UnregisteredSchematic[] {
  const missing = allWanted(rows, factory).flatMap((image) => image.missing ?? []);
  return [...new Map(missing.map((one) => [one.key, one])).values()];
}
