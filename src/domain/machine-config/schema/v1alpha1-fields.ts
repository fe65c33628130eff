/** The fields of Talos's v1alpha1 document and their types. */
import { readShape } from './field-shape';

const PAIR = '(crt key)';
const RESOURCES = 'resources(requests{}:any limits{}:any)';
const VOLUMES = 'extraVolumes[](hostPath mountPath readonly:b)';
const COMPONENT = `image extraArgs{}:f env{} ${VOLUMES} ${RESOURCES}`;
const ID_MAPPINGS = '[](containerID:i hostID:i size:i)';

const VIP = '(ip equinixMetal(apiToken) hcloud(apiToken))';
const LINK =
  'addresses[] cidr mtu:i dhcp:b dhcpOptions(routeMetric:i ipv4:b ipv6:b duidv6) ' +
  `vip${VIP} routes[](network gateway source metric:i mtu:i)`;
const SELECTOR = '(busPath hardwareAddr permanentAddr pciID driver physical:b)';
const BOND =
  `interfaces[] deviceSelectors[]${SELECTOR} arpIPTarget[] mode xmitHashPolicy lacpRate adActorSystem ` +
  'arpValidate arpAllTargets primary primaryReselect failOverMac adSelect miimon:i updelay:i downdelay:i ' +
  'arpInterval:i resendIgmp:i minLinks:i lpInterval:i packetsPerSlave:i numPeerNotif:i tlbDynamicLb:i ' +
  'allSlavesActive:i useCarrier:b adActorSysPrio:i adUserPortKey:i peerNotifyDelay:i';
const INTERFACE =
  `interface deviceSelector${SELECTOR} ${LINK} vlans[](${LINK} vlanId:i) ` +
  `bond(${BOND}) bridge(interfaces[] stp(enabled:b) vlan(vlanFiltering:b)) bridgePort(master) ignore:b dummy:b ` +
  'wireguard(privateKey listenPort:i firewallMark:i ' +
  'peers[](publicKey presharedKey endpoint persistentKeepaliveInterval:d allowedIPs[]))';
const NETWORK =
  `hostname nameservers[] searchDomains[] disableSearchDomain:b interfaces[](${INTERFACE}) ` +
  'extraHostEntries[](ip aliases[]) ' +
  'kubespan(enabled:b advertiseKubernetesNetworks:b allowDownPeerBypass:b harvestExtraEndpoints:b mtu:i ' +
  'filters(endpoints[] excludeAdvertisedNetworks[]))';

const KUBELET =
  'image clusterDNS[] extraArgs{}:f extraConfig:any credentialProviderConfig:any skipNodeRegistration:b ' +
  'defaultRuntimeSeccompProfileEnabled:b registerWithFQDN:b disableManifestsDirectory:b nodeIP(validSubnets[]) ' +
  `extraMounts[](destination type source options[] uidMappings${ID_MAPPINGS} gidMappings${ID_MAPPINGS})`;
const INSTALL =
  'disk extraKernelArgs[] image extensions[](image) bootloader:b wipe:b legacyBIOSSupport:b grubUseUKICmdline:b ' +
  'diskSelector(size name model serial modalias uuid wwid type=ssd|hdd|nvme|sd busPath)';
const FEATURES =
  'rbac:b stableHostname:b apidCheckExtKeyUsage:b diskQuotaSupport:b nodeAddressSortAlgorithm=v1|v2 ' +
  'kubernetesTalosAPIAccess(enabled:b allowedRoles[] allowedKubernetesNamespaces[]) ' +
  'kubePrism(enabled:b port:i) hostDNS(enabled:b forwardKubeDNSToHost:b resolveMemberNames:b) ' +
  'imageCache(localEnabled:b)';

const REGISTRIES =
  'mirrors{}(endpoints[] overridePath:b skipFallback:b) ' +
  `config{}(tls(clientIdentity${PAIR} ca insecureSkipVerify:b) auth(username password auth identityToken))`;
const ENCRYPTION =
  '(provider keys[](slot:i static(passphrase) nodeID() kms(endpoint) tpm(checkSecurebootStatusOnEnroll:b)) ' +
  'cipher keySize:i blockSize:i options[])';

const MACHINE =
  'type token certSANs[] pods[]:any disks[](device partitions[](size:z mountpoint)) env{} sysctls{} sysfs{} ' +
  'seccompProfiles[](name value:any) baseRuntimeSpecOverrides:any ' +
  `nodeLabels{} nodeAnnotations{} nodeTaints{} ca${PAIR} acceptedCAs[](crt) ` +
  'controlPlane(controllerManager(disabled:b) scheduler(disabled:b)) ' +
  `kubelet(${KUBELET}) network(${NETWORK}) install(${INSTALL}) features(${FEATURES}) ` +
  'files[](content permissions:i path op=create|append|overwrite) ' +
  'time(disabled:b servers[] bootTimeout:d) registries(' +
  `${REGISTRIES}) systemDiskEncryption(state${ENCRYPTION} ephemeral${ENCRYPTION}) ` +
  ' udev(rules[]) ' +
  'logging(destinations[](endpoint format extraTags{})) kernel(modules[](name parameters[]))';

const CLUSTER =
  'id secret clusterName token aescbcEncryptionSecret secretboxEncryptionSecret extraManifests[] ' +
  'extraManifestHeaders{} allowSchedulingOnMasters:b allowSchedulingOnControlPlanes:b ' +
  'controlPlane(endpoint localAPIServerPort:i) ' +
  'network(dnsDomain podSubnets[] serviceSubnets[] ' +
  'cni(name urls[] flannel(extraArgs[] kubeNetworkPoliciesEnabled:b))) ' +
  `ca${PAIR} acceptedCAs[](crt) aggregatorCA${PAIR} serviceAccount(key) ` +
  `apiServer(${COMPONENT} certSANs[] auditPolicy:any disablePodSecurityPolicy:b ` +
  'admissionControl[](name configuration:any) authorizationConfig[](type name webhook:any)) ' +
  `controllerManager(${COMPONENT}) proxy(disabled:b image mode extraArgs{}:f) scheduler(${COMPONENT} config:any) ` +
  'discovery(enabled:b registries(kubernetes(disabled:b) service(disabled:b endpoint))) ' +
  `etcd(image extraArgs{}:f subnet advertisedSubnets[] listenSubnets[] ca${PAIR}) coreDNS(disabled:b image) ` +
  'externalCloudProvider(enabled:b manifests[]) inlineManifests[](name contents) adminKubeconfig(certLifetime:d)';

export const V1ALPHA1_FIELDS = readShape(`version debug:b persist:b machine(${MACHINE}) cluster(${CLUSTER})`);
