# A managed control plane with GPU workers. System extensions add the driver and container toolkit,
# and a patch loads their kernel modules.
# First: a machine class (quorate machine-class create gpu --provider <one of quorate provider list>)
# npm start downloads this Kubernetes on Linux. If it cannot, use v1.34.3 to get a real control plane.
kind: Cluster
name: demo-gpu
kubernetes:
  version: v1.36
talos:
  version: v1.14
---
kind: ControlPlane
managed:
  enabled: true
  provider: default
  size: m
---
kind: Workers
name: gpu
labels:
  accelerator: nvidia
machineClass:
  name: gpu
  size: 2
systemExtensions: # for this set only; changing them upgrades its machines
  - siderolabs/nvidia-open-gpu-kernel-modules-lts
  - siderolabs/nvidia-container-toolkit-lts
upgradeStrategy:
  rolling:
    maxParallelism: 1 # at most one GPU machine is unavailable at a time
patches:
  - name: nvidia
    inline:
      machine:
        kernel:
          modules:
            - name: nvidia
            - name: nvidia_uvm
            - name: nvidia_drm
            - name: nvidia_modeset
        sysctls:
          net.core.bpf_jit_harden: '1'
        kubelet:
          extraConfig:
            # Keeps other workloads off these machines. Kubernetes lets a worker set taints only when it registers.
            registerWithTaints:
              - { key: nvidia.com/gpu, value: present, effect: NoSchedule }
