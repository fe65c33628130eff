/**
 * Classifies Talos API methods: allowed for tenants, read-only, and multi-target. Unlisted methods are forwarded, and the
 * machine authorizes them by role.
 */

const MACHINE = '/machine.MachineService/';

const paths = (service: string, names: string): readonly string[] =>
  names.split(' ').map((name) => `${service}${name}`);

/** Methods that need os:admin: they expose secrets or change what the platform manages. */
const ADMINS_ONLY: ReadonlySet<string> = new Set([
  ...paths(
    MACHINE,
    'ApplyConfiguration Bootstrap Copy EtcdDowngradeCancel EtcdDowngradeEnable EtcdDowngradeValidate EtcdForfeitLeadership EtcdLeaveCluster EtcdRecover EtcdRemoveMember EtcdRemoveMemberByID GenerateClientConfiguration GenerateConfiguration Kubeconfig MetaDelete MetaWrite Read Reset Rollback Upgrade',
  ),
  ...paths('/machine.ImageService/', 'Import Remove'),
  ...paths('/machine.DebugService/', 'ContainerRun'),
  ...paths('/storage.StorageService/', 'BlockDeviceWipe'),
  ...paths('/cosi.resource.State/', 'Create Update Destroy'),
]);
const ADMIN_SERVICES: readonly string[] = ['/machine.LifecycleService/'];

/** Accepts canonical method paths only. A machine may accept other spellings too. */
const PATH = /^\/[\w.]+\/\w+$/;

export const isForAdminsOnly = (method: string): boolean =>
  !PATH.test(method) ||
  ADMINS_ONLY.has(method) ||
  ADMIN_SERVICES.some((service) => method.startsWith(service));

const READS: ReadonlySet<string> = new Set([
  ...paths(
    MACHINE,
    'CPUFreqStats CPUInfo Containers DiskStats DiskUsage Dmesg EtcdAlarmList EtcdMemberList EtcdStatus Events Hostname ImageList List LoadAvg Logs LogsContainers Memory Mounts Netstat NetworkDeviceStats Processes ServiceList Stats SystemStat Version',
  ),
  ...paths('/cosi.resource.State/', 'Get List Watch'),
  ...paths('/time.TimeService/', 'Time TimeCheck'),
  ...paths('/storage.StorageService/', 'Disks'),
  ...paths('/inspect.InspectService/', 'ControllerRuntimeDependencies'),
  ...paths('/cluster.ClusterService/', 'HealthCheck'),
]);

/** The audit log names a method without its service. */
export const READ_METHOD_NAMES: readonly string[] = [...READS].map((path) => path.replace(/.*\//, ''));

/** Whether the method changes nothing and shows no secret. Other calls are audited before they are sent. */
export const onlyReads = (method: string): boolean => READS.has(method);

const STREAMS: ReadonlySet<string> = new Set([
  ...paths(
    MACHINE,
    'Copy DiskUsage Dmesg EtcdSnapshot Events ImageList Kubeconfig List Logs PacketCapture Read',
  ),
  '/cluster.ClusterService/HealthCheck',
]);

/** Streamed and unary responses are merged differently. */
export const answersInStream = (method: string): boolean => STREAMS.has(method) || method.endsWith('Stream');

const FOR_SEVERAL = [
  MACHINE,
  '/cluster.ClusterService/',
  '/inspect.InspectService/',
  '/storage.StorageService/',
  '/time.TimeService/',
];

/** Whether Talos can merge the method's responses from several machines. */
export const isForSeveral = (method: string): boolean =>
  FOR_SEVERAL.some((service) => method.startsWith(service));
