/** Field types of the config documents other than v1alpha1, up to Talos 1.13. The machine validates newer kinds. */
import { readShape, type FieldShape, type FieldsShape } from './field-shape';
import { V1ALPHA1_FIELDS } from './v1alpha1-fields';

const DISK = 'provisioning(diskSelector(match) grow:b minSize:z maxSize:z)';
const ENCRYPTION =
  'encryption(provider=luks2|none keys[](slot:i static(passphrase) nodeID() kms(endpoint) ' +
  'tpm(options(pcrs[]:i) checkSecurebootStatusOnEnroll:b) lockToState:b) cipher keySize:i blockSize:i options[])';
const ROUTES = 'routes[](destination:p gateway:a source:a metric:i mtu:i table)';
const LINK = `up:b mtu:i addresses[](address:p routePriority:i) ${ROUTES} multicast:b`;
const DHCP = 'name routeMetric:i ignoreHostname:b clientIdentifier=none|mac|duid duidRaw';
const BOND =
  'bondMode=balance-rr|active-backup|balance-xor|broadcast|802.3ad|balance-tlb|balance-alb miimon:i updelay:i ' +
  'downdelay:i useCarrier:b xmitHashPolicy=layer2|layer3+4|layer2+3|encap2+3|encap3+4 arpInterval:i ' +
  'arpIpTargets[]:a nsIp6Targets[]:a arpValidate=none|active|backup|all|filter|filter-active|filter-backup ' +
  'arpAllTargets=any|all lacpRate=slow|fast failOverMac=none|active|follow adSelect=stable|bandwidth|count ' +
  'adActorSysPrio:i adUserPortKey:i adLACPActive primaryReselect=always|better|failure resendIGMP:i ' +
  'minLinks:i lpInterval:i packetsPerSlave:i numPeerNotif:i tlbLogicalLb:i allSlavesActive:i peerNotifDelay:i missedMax:i';

const FIELDS: Readonly<Record<string, string>> = {
  BlackholeRouteConfig: 'name metric:i',
  BondConfig: `name hardwareAddr links[] ${BOND} ${LINK}`,
  BridgeConfig: `name hardwareAddr links[] stp(enabled:b) vlan(filtering:b) ${LINK}`,
  DHCPv4Config: DHCP,
  DHCPv6Config: DHCP,
  DummyLinkConfig: `name hardwareAddr ${LINK}`,
  EnvironmentConfig: 'variables{}',
  EthernetConfig:
    'name features{}:b rings(rx:i tx:i rx-mini:i rx-jumbo:i rx-buf-len:i cqe-size:i tx-push:b rx-push:b ' +
    'tx-push-buf-len:i tcp-data-split:b) channels(rx:i tx:i other:i combined:i) wakeOnLan[]',
  EventSinkConfig: 'endpoint',
  ExistingVolumeConfig:
    'name discovery(volumeSelector(match)) mount(readOnly:b disableAccessTime:b secure:b)',
  ExtensionServiceConfig: 'name configFiles[](content mountPath) environment[]',
  ExternalVolumeConfig: 'name filesystemType mount(readOnly:b disableAccessTime:b secure:b virtiofs(tag))',
  HCloudVIPConfig: 'name link apiToken',
  HostnameConfig: 'auto=stable|off hostname',
  KmsgLogConfig: 'name url',
  KubeSpanConfig:
    'enabled:b advertiseKubernetesNetworks:b allowDownPeerBypass:b harvestExtraEndpoints:b mtu:i ' +
    'filters(endpoints[] excludeAdvertisedNetworks[])',
  Layer2VIPConfig: 'name link',
  LinkAliasConfig: 'name selector(match)',
  LinkConfig: `name ${LINK}`,
  NetworkDefaultActionConfig: 'ingress=accept|block',
  NetworkRuleConfig: 'name portSelector(ports[] protocol=tcp|udp|icmp|icmpv6) ingress[](subnet:p except:p)',
  OOMConfig: 'triggerExpression cgroupRankingExpression strictCgroupClassOrdering:b sampleInterval:d',
  PCIDriverRebindConfig: 'name targetDriver',
  RawVolumeConfig: `name ${DISK} ${ENCRYPTION}`,
  RegistryAuthConfig: 'name username password auth identityToken',
  RegistryMirrorConfig: 'name endpoints[](url overridePath:b) skipFallback:b',
  RegistryTLSConfig: 'name clientIdentity(crt key) ca insecureSkipVerify:b',
  ResolverConfig: 'nameservers[](address:a) searchDomains(domains[] disableDefault:b)',
  RoutingRuleConfig: 'name src:p dst:p table action:any iifName oifName fwMark:i fwMask:i',
  SideroLinkConfig: 'apiUrl uniqueToken',
  StaticHostConfig: 'name hostnames[]',
  SwapVolumeConfig: `name ${DISK} ${ENCRYPTION}`,
  TCPProbeConfig: 'name interval:d failureThreshold:i endpoint timeout:d',
  TimeSyncConfig: 'enabled:b bootTimeout:d ntp(servers[]) ptp(devices[])',
  TrustedRootsConfig: 'name certificates',
  UserVolumeConfig:
    `name volumeType=directory|disk|partition ${DISK} filesystem(type=ext4|xfs projectQuotaSupport:b) ${ENCRYPTION} ` +
    'mount(disableAccessTime:b secure:b)',
  VLANConfig: `name vlanID:i vlanMode=802.1q|802.1ad parent ${LINK}`,
  VRFConfig: `name hardwareAddr links[] table ${LINK}`,
  VolumeConfig: `name ${DISK} ${ENCRYPTION} mount(secure:b)`,
  WatchdogTimerConfig: 'device timeout:d',
  WireguardConfig:
    'name privateKey listenPort:i firewallMark:i ' +
    `peers[](publicKey presharedKey endpoint persistentKeepaliveInterval:d allowedIPs[]:p) ${LINK}`,
  ZswapConfig: 'maxPoolPercent:i shrinkerEnabled:b',
};

/** The field types of each kind of Talos config document. */
export const DOCUMENT_SHAPES: ReadonlyMap<string, FieldsShape> = new Map(
  Object.entries(FIELDS).map(([kind, written]) => [kind, readShape(`apiVersion kind ${written}`)]),
);

/** Returns the type of the config field at a path, in which `[]` means list items. Undefined for an unknown field. */
export function shapeAt(kind: string, path: readonly string[]): FieldShape | undefined {
  const document: FieldShape | undefined = kind === '' ? V1ALPHA1_FIELDS : DOCUMENT_SHAPES.get(kind);
  return path.reduce(shapeBelow, document);
}

export function shapeBelow(shape: FieldShape | undefined, key: string): FieldShape | undefined {
  switch (shape?.kind) {
    case 'fields':
      return shape.fields.get(key);
    case 'list':
    case 'entries':
      return shape.of;
    default:
      return shape?.kind === 'any' ? shape : undefined;
  }
}
