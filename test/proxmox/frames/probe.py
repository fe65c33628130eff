"""Runs on a Proxmox host. It opens tap devices as QEMU would, sends frames through them and prints what arrives.

send-frames.ts appends the call of probe().
"""

import fcntl
import json
import os
import select
import struct
import subprocess
import sys
import time

TUNSETIFF = 0x400454CA
# A tap device without packet information. The call fails if the device exists, as it does while its VM runs.
TAP_FLAGS = 0x0002 | 0x1000 | 0x8000
# Versions 9 and 8.
PLUG_SCRIPTS = ["/usr/libexec/qemu-server/pve-bridge", "/var/lib/qemu-server/pve-bridge"]
PLUG_WITHOUT_FIREWALL = """
    use PVE::Cluster;
    use PVE::Network::SDN::Zones;
    my ($device, $bridge, $tag) = @ARGV;
    PVE::Cluster::cfs_update();
    PVE::Network::SDN::Zones::tap_create($device, $bridge);
    PVE::Network::SDN::Zones::tap_plug($device, $bridge, $tag || undef, 0);
"""
UNPLUG = "use PVE::Network; PVE::Network::tap_unplug($_) for @ARGV;"
# The kernel can take a second to let a new bridge port forward, and the guard two to find a new device.
LINK_SECONDS = 3
ROUND_SECONDS = 0.3


def run(*command: str) -> None:
    subprocess.run(command, check=True, stdin=subprocess.DEVNULL, stdout=sys.stderr)


def open_tap(device: str) -> int:
    tap = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", device.encode(), TAP_FLAGS))
    return tap


def plug_into_proxmox(job: dict) -> None:
    script = next(path for path in PLUG_SCRIPTS if os.path.exists(path))
    if job["migratesFrom"]:
        os.environ["PVE_MIGRATED_FROM"] = job["migratesFrom"]
    for port, device in job["devices"].items():
        if port == "lan":
            run("perl", "-e", PLUG_WITHOUT_FIREWALL, device, job["bridge"], job["vlan"])
        else:
            run(script, device)


def plug_into_new_bridge(job: dict) -> None:
    run("ip", "link", "add", "name", "probe", "up", "type", "bridge")
    for device in job["devices"].values():
        run("ip", "link", "set", device, "master", "probe", "up")


def receive(taps: dict[str, int], received: dict[str, list[str]], mark: bytes, seconds: float) -> None:
    """Collects the labels of the probe's frames. The LAN's own traffic has no mark, and is discarded."""
    end = time.monotonic() + seconds
    ports = {tap: port for port, tap in taps.items()}
    # A process that was not scheduled until the end still reads what is waiting.
    while ready := select.select(list(ports), [], [], max(0, end - time.monotonic()))[0]:
        for tap in ready:
            _, found, label = os.read(tap, 65536).partition(mark)
            if found:
                received[ports[tap]].append(label.rstrip(b"\0").decode())


def probe(job: dict) -> None:
    taps = {port: open_tap(device) for port, device in job["devices"].items()}
    received: dict[str, list[str]] = {port: [] for port in taps}
    mark = job["mark"].encode()
    try:
        if job["hasProxmox"]:
            plug_into_proxmox(job)
        else:
            plug_into_new_bridge(job)
        receive(taps, received, mark, LINK_SECONDS)
        for frames in job["rounds"]:
            for port, frame in frames:
                os.write(taps[port], bytes.fromhex(frame))
            receive(taps, received, mark, ROUND_SECONDS)
        entries = json.loads(subprocess.check_output(["bridge", "-json", "fdb", "show"]))
    finally:
        if job["hasProxmox"]:
            run("perl", "-e", UNPLUG, *job["devices"].values())
    # What the bridge of one VM's firewall learns affects only that VM.
    learned = {entry["mac"] for entry in entries if not entry.get("master", "").startswith("fwbr")}
    print(json.dumps({"received": received, "learned": sorted(learned)}))
