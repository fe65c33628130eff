/** The Image Factory builds these extensions under their former names too, for a Talos version that lists only the new one. */
const NEW_NAMES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'amdgpu-firmware': 'amdgpu',
    gasket: 'gasket-driver',
    'i915-ucode': 'i915',
    'nonfree-kmod-nvidia': 'nonfree-kmod-nvidia-lts',
    'nonfree-kmod-nvidia-lts': 'nvidia-open-gpu-kernel-modules-lts',
    'nvidia-container-toolkit': 'nvidia-container-toolkit-lts',
    'nvidia-fabricmanager': 'nvidia-fabric-manager-lts',
    'nvidia-open-gpu-kernel-modules': 'nvidia-open-gpu-kernel-modules-lts',
    'talos-vmtoolsd': 'vmtoolsd-guest-agent',
    'usb-modem': 'usb-modem-drivers',
    'v4l-uvc': 'v4l-uvc-drivers',
    'xe-guest-utilities': 'xen-guest-agent',
  }).map(([former, current]) => [`siderolabs/${former}`, `siderolabs/${current}`]),
);

export const newNameOf = (extension: string): string | undefined => NEW_NAMES.get(extension);
