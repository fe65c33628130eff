/**
 * Sends the table's frames on a host. They stay there, because each is link-local or for one of the probe's own MAC
 * addresses, which the bridge has learned by then.
 */
import { randomBytes, randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeFrame } from './encode-frame';
import { addressFrames, type AddressedFrame, type FrameSite } from './frame-site';
import { FRAMES, ROLES, type Frame, type FrameCase } from './frame-table';

/** Runs a shell command as root on a host, and returns its output. */
export type RunOnHost = (host: string, command: string, stdin?: string) => Promise<string>;

/** Whether the frame of each title arrived. */
export type Arrivals = Record<string, boolean>;

interface ProbeResult {
  /** The labels of the frames that each port received. */
  readonly received: Record<string, string[]>;
  readonly learned: string[];
}

/** No guest can have an ID below 100, and the guard's markers use 1 and 2. */
const LAN_DEVICE = 'tap3i0';

/** From these frames, the bridge learns where each port is. */
const GREETINGS = (['lan', ...ROLES] as const).map((from): Frame => ({ from, to: 'lan', proto: 'arp' }));

/**
 * As a control, the same frames first cross a bridge without any filter, in a network namespace of its own.
 *
 * @throws if one of them does not arrive even there.
 */
export async function sendFrames(
  run: RunOnHost,
  site: FrameSite,
  table: readonly FrameCase[],
): Promise<Arrivals> {
  const control = await probe(
    site,
    false,
    (program) => run(site.host, 'unshare --net python3 -', program),
    table,
  );
  const unseen = table.filter(({ title }) => control[title] !== true).map(({ title }) => title);
  if (unseen.length > 0) {
    throw new Error(`The probe cannot see these frames even without a firewall: ${unseen.join('; ')}`);
  }
  return probe(site, true, (program) => run(site.host, 'python3 -', program), table);
}

/** @param hasProxmox without it, the probe creates a bridge, and needs a network namespace of its own. */
export async function probe(
  site: FrameSite,
  hasProxmox: boolean,
  runPython: (program: string) => Promise<string>,
  table: readonly FrameCase[] = FRAMES,
): Promise<Arrivals> {
  // The host remembers the flows of an earlier run for some minutes.
  const firstPort = randomInt(33_000, 49_000);
  const cases = table.map((one, n) => addressFrames(site, one, firstPort + n));
  const mark = randomBytes(8).toString('hex');
  const encode = (frame: AddressedFrame, label: string): [string, string] => [
    frame.from,
    encodeFrame(frame, Buffer.from(`${mark}${label}`)).toString('hex'),
  ];
  const steps = Math.max(...cases.map((frames) => frames.length));
  const rounds = Array.from({ length: steps }, (_, step) =>
    cases.flatMap((frames, n) => frames.slice(step, step + 1).map((one) => encode(one, labelOf(n, step)))),
  );
  const greetings = addressFrames(site, { frames: GREETINGS }, firstPort).map((one) => encode(one, ''));
  const devices = Object.fromEntries(ROLES.map((role) => [role, `tap${site.machines[role].vmid}i0`]));
  const job = {
    hasProxmox,
    migratesFrom: site.migratesFrom ?? '',
    bridge: site.bridge,
    vlan: site.vlan,
    devices: { ...devices, lan: LAN_DEVICE },
    mark,
    rounds: [greetings, ...rounds],
  };
  const source = readFileSync(join(__dirname, 'probe.py'), 'utf8');
  const output = await runPython(`${source}\nprobe(json.loads(${JSON.stringify(JSON.stringify(job))}))\n`);
  return arrivalsOf(table, cases, JSON.parse(output) as ProbeResult);
}

const labelOf = (index: number, step: number): string => `${String(index).padStart(4, '0')}.${step}`;

function arrivalsOf(
  table: readonly FrameCase[],
  cases: readonly AddressedFrame[][],
  { received, learned }: ProbeResult,
): Arrivals {
  const arrivals = table.map(({ title, frames, isAboutLearning }, n) => {
    const { to, sourceMac } = cases[n]!.at(-1)!;
    const label = labelOf(n, frames.length - 1);
    return [title, isAboutLearning ? learned.includes(sourceMac) : received[to]!.includes(label)] as const;
  });
  return Object.fromEntries(arrivals);
}
