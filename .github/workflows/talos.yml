# A managed cluster's whole life on Talos VMs: see docs/how-to/test-on-talos.md.
name: Real Talos

on:
  workflow_dispatch:
    inputs:
      talos-version:
        description: Talos version to install
        default: 1.14.7
      upgrade-talos:
        description: Talos version to upgrade to; the next patch release must exist too
        default: 1.14.8
      kubernetes-version:
        description: Kubernetes version to install
        default: 1.36.8
      upgrade-kubernetes:
        description: Kubernetes version to upgrade to
        default: 1.37.4
      stages:
        description: Comma-separated stages of the job growing; empty for the default ones
        default: ''

permissions:
  contents: read

jobs:
  # A missing image would otherwise fail every job, and only after half an hour.
  images:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    env:
      TALOS_VERSION: ${{ inputs.talos-version }}
      UPGRADE_TALOS: ${{ inputs.upgrade-talos }}
      KUBERNETES_VERSION: ${{ inputs.kubernetes-version }}
      UPGRADE_KUBERNETES: ${{ inputs.upgrade-kubernetes }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Check that every pinned image exists
        run: |
          tools/check-images.sh curlimages/curl:8.11.1 \
            {registry.k8s.io/kube-apiserver,ghcr.io/siderolabs/kubelet}:v{"$KUBERNETES_VERSION","$UPGRADE_KUBERNETES"}
      - name: Check that the Image Factory has the Talos releases
        run: |
          next() { echo "${1%.*}.$((${1##*.} + 1))"; }
          versions=$(curl --fail --silent --show-error --retry 3 https://factory.talos.dev/versions)
          for version in "$TALOS_VERSION" "$(next "$TALOS_VERSION")" "$UPGRADE_TALOS" "$(next "$UPGRADE_TALOS")"; do
            grep -qF "\"v$version\"" <<< "$versions" || { echo "Talos $version is not published. Choose other inputs."; exit 1; }
          done

  life-cycle:
    name: ${{ matrix.cluster }}
    needs: images
    # It needs /dev/kvm, 12 GiB of memory and 60 GiB of disk for the VMs, and 8 GiB of disk for swap.
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        include:
          - cluster: growing
            stages: ${{ inputs.stages }}
          - cluster: one-machine
            stages: add-workers,add-ons,start-writers,upgrade-kubernetes,upgrade-talos,rotate-ca,patch-talos,resize
          # These two mostly wait, so each has its own job. The stage application needs a provider with service addresses.
          - cluster: extension
            stages: add-workers,waiting-extension
          - cluster: outage
            stages: add-workers,add-ons,start-writers,grow,outage
          # One machine is replaced for a patch release, and three are upgraded in place.
          - cluster: bad-upgrade-one
            stages: add-workers,add-ons,start-writers,bad-upgrade
          - cluster: bad-upgrade-three
            stages: add-workers,add-ons,start-writers,grow,bad-upgrade
          # Only a machine with a disk has a previous boot slot to return to.
          - cluster: boot-slot
            stages: add-workers,add-ons,start-writers,grow,bad-release
          - cluster: keys-one
            stages: add-workers,add-ons,start-writers,rotate-keys
          - cluster: keys-three
            stages: add-workers,add-ons,start-writers,grow,rotate-keys
    env:
      HOST: 192.168.122.1
      LIBVIRT_IMAGES_DIR: /mnt/libvirt-images
      SUITE_DIR: /mnt/quorate
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - name: Install libvirt
        run: |
          free -h
          df -h /mnt
          test -e /dev/kvm
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends \
            libvirt-daemon-system libvirt-clients qemu-system-x86 qemu-utils dnsmasq-base iptables
          sudo install -d -m 755 "$LIBVIRT_IMAGES_DIR" "$SUITE_DIR"
      # Six VMs take 12 of the runner's 16 GiB. The runner may have a smaller swap file of its own.
      - name: Add swap
        run: |
          sudo fallocate --length 8G /mnt/quorate.swap
          sudo chmod 600 /mnt/quorate.swap
          sudo mkswap /mnt/quorate.swap
          sudo swapon /mnt/quorate.swap
          free -h
      - name: Create a network that resolves the clusters' endpoints
        run: |
          cat > "$RUNNER_TEMP/network.xml" <<XML
          <network xmlns:dnsmasq='http://libvirt.org/schemas/network/dnsmasq/1.0'>
            <name>default</name>
            <forward mode='nat'/>
            <ip address='$HOST' netmask='255.255.255.0'>
              <dhcp><range start='192.168.122.2' end='192.168.122.254'/></dhcp>
            </ip>
            <dnsmasq:options>
              <dnsmasq:option value='address=/clusters.quorate.internal/$HOST'/>
            </dnsmasq:options>
          </network>
          XML
          # The package may have defined and started its own.
          sudo virsh net-destroy default || true
          sudo virsh net-undefine default || true
          sudo virsh net-define "$RUNNER_TEMP/network.xml"
          sudo virsh net-start default
      - run: npm run setup
      # As root, because the agent writes the disks. The provider's ID of a machine is the name of its domain.
      - name: Run the suite
        # Below the job's limit, which would cancel the job without uploading anything.
        timeout-minutes: 220
        env:
          TALOS_VERSION: ${{ inputs.talos-version }}
          UPGRADE_TALOS: ${{ inputs.upgrade-talos }}
          KUBERNETES_VERSION: ${{ inputs.kubernetes-version }}
          UPGRADE_KUBERNETES: ${{ inputs.upgrade-kubernetes }}
          STAGES: ${{ matrix.stages }}
        run: |
          sudo env "PATH=$PATH" "TMPDIR=$SUITE_DIR" "LIBVIRT_IMAGES_DIR=$LIBVIRT_IMAGES_DIR" \
            npm run test:talos -- --managed --host "$HOST" --small-machines \
            --agent 'AGENT_PROVIDER=libvirt exec node dist/agent/main.js' \
            --destroy "virsh destroy \"\$MACHINE_ID\" && virsh undefine \"\$MACHINE_ID\"" \
            --capture 'bash test/talos/capture-libvirt.sh' \
            --talos-version "$TALOS_VERSION" --upgrade-talos "$UPGRADE_TALOS" \
            --kubernetes-version "$KUBERNETES_VERSION" --upgrade-kubernetes "$UPGRADE_KUBERNETES" \
            ${STAGES:+--stages "$STAGES"}
      # The suite saves the bundles and screens before it deletes the cluster. The rest of the installation's directory holds its keys.
      - name: Collect the logs, screenshots and support bundles
        if: failure()
        run: |
          mkdir "$RUNNER_TEMP/logs"
          sudo find "$SUITE_DIR" \( -path '*/logs/*.log' -o -path '*/logs/bundle-*.json' \) \
            -exec install -m 644 -t "$RUNNER_TEMP/logs" {} +
          sudo find "$SUITE_DIR" -type d -path '*/logs/capture*' -prune -exec cp -r -t "$RUNNER_TEMP/logs" {} +
          sudo journalctl --no-pager --unit libvirtd --unit virtqemud | tee "$RUNNER_TEMP/logs/libvirtd.log" > /dev/null
          # It has the kills for lack of memory.
          sudo journalctl --no-pager --dmesg | tee "$RUNNER_TEMP/logs/kernel.log" > /dev/null
          sudo chown -R "$USER" "$RUNNER_TEMP/logs"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: failure()
        with:
          name: logs-${{ matrix.cluster }}
          path: ${{ runner.temp }}/logs
          retention-days: 7
