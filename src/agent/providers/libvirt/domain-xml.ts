/** The libvirt domain of a machine. It boots the Talos image until its disk has a system. */
import { DATA_DISK_SERIAL, type MachineShape } from '../../sdk/infra-provider';

export interface DomainFields {
  readonly name: string;
  /** The machine's SMBIOS UUID. */
  readonly id: string;
  readonly shape: MachineShape;
  readonly network: string;
  readonly diskFile: string;
  /** Used only if the shape has a data disk. */
  readonly dataDiskFile: string;
  readonly imageFile: string;
}

/** A stable, locally administered MAC address. */
export const macOf = (id: string): string => ['52', ...(id.slice(-10).match(/../g) ?? [])].join(':');

/** `<boot dev='hd'/>` boots only the first disk. */
const dataDiskXml = (file: string): string => `
    <disk type='file' device='disk'>
      <driver name='qemu' type='raw' discard='unmap'/>
      <source file='${escaped(file)}'/>
      <target dev='vdb' bus='virtio'/>
      <serial>${DATA_DISK_SERIAL}</serial>
    </disk>`;

/**
 * Talos does not finish booting while the extension qemu-guest-agent lacks its channel. libvirt shuts a guest down by ACPI
 * if no agent is connected to that.
 */
export function domainXml(fields: DomainFields): string {
  const { name, id, shape, network, diskFile, dataDiskFile, imageFile } = fields;
  return `<domain type='kvm'>
  <name>${escaped(name)}</name>
  <uuid>${escaped(id)}</uuid>
  <memory unit='b'>${shape.memoryBytes}</memory>
  <vcpu>${shape.cpus}</vcpu>
  <os>
    <type arch='x86_64' machine='q35'>hvm</type>
    <boot dev='hd'/>
    <boot dev='cdrom'/>
  </os>
  <features><acpi/><apic/></features>
  <cpu mode='host-passthrough'/>
  <devices>
    <disk type='file' device='disk'>
      <driver name='qemu' type='raw' discard='unmap'/>
      <source file='${escaped(diskFile)}'/>
      <target dev='vda' bus='virtio'/>
    </disk>${shape.dataDiskBytes === undefined ? '' : dataDiskXml(dataDiskFile)}
    <disk type='file' device='cdrom'>
      <driver name='qemu' type='raw'/>
      <source file='${escaped(imageFile)}' startupPolicy='optional'/>
      <target dev='sda' bus='sata'/>
      <readonly/>
    </disk>
    <interface type='network'>
      <mac address='${escaped(macOf(id))}'/>
      <source network='${escaped(network)}'/>
      <model type='virtio'/>
    </interface>
    <channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>
    <rng model='virtio'><backend model='random'>/dev/urandom</backend></rng>
    <console type='pty'/>
    <video><model type='vga'/></video>
  </devices>
</domain>
`;
}

const escaped = (text: string): string =>
  text.replace(/[<>&'"]/g, (character) => `&#${character.charCodeAt(0)};`);
