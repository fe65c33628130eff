import { domainXml } from './domain-xml';

const fields = {
  name: 'lab.quick-fox',
  id: '0192f0c1-5a0f-7b1c-9a57-0d8a0c3a1f01',
  shape: { cpus: 2, memoryBytes: 4 * 2 ** 30, diskBytes: 20 * 2 ** 30 },
  network: 'default',
  diskFile: '/images/quorate-1.raw',
  dataDiskFile: '/images/quorate-1-data.raw',
  imageFile: '/images/talos.iso',
};

describe(domainXml.name, () => {
  it.each([
    ['the request ID as its UUID', `<uuid>${fields.id}</uuid>`],
    ['its memory in bytes', `<memory unit='b'>4294967296</memory>`],
    ['its CPUs', '<vcpu>2</vcpu>'],
    ["the guest agent's channel", `<target type='virtio' name='org.qemu.guest_agent.0'/>`],
    ['a MAC address derived from the ID', `<mac address='52:8a:0c:3a:1f:01'/>`],
  ])('gives the machine %s', (_what, line) => {
    expect(domainXml(fields)).toContain(line);
  });

  it('boots from the disk first, then from the CD-ROM', () => {
    const boots = [...domainXml(fields).matchAll(/<boot dev='(.*)'\/>/g)].map(([, device]) => device);
    expect(boots).toEqual(['hd', 'cdrom']);
  });

  it('attaches a data disk with its serial after the system disk, only if the shape has one', () => {
    expect(domainXml({ ...fields, shape: { ...fields.shape, dataDiskBytes: 2 ** 30 } })).toMatch(
      /'vda'.*quorate-1-data\.raw'\/>\s+<target dev='vdb' bus='virtio'\/>\s+<serial>quorate-data<\/serial>/s,
    );
    expect(domainXml(fields)).not.toContain('data');
  });

  it('escapes XML characters in values', () => {
    const xml = domainXml({ ...fields, diskFile: `/a'/><hostdev/>&` });
    expect(xml).toContain(`<source file='/a&#39;/&#62;&#60;hostdev/&#62;&#38;'/>`);
  });
});
