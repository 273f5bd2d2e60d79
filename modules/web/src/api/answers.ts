// Generated from the OpenAPI document by ApiPageTest. Do not edit.

export type AclRow = {
  path: string;
  type: 'user' | 'group' | 'token';
  ugid: string;
  roleid: string;
  propagate: 0 | 1;
};

export type AcmeAccountDetails = {
  status?: string;
  contact: string[];
  createdAt?: string;
};

export type AcmeAccountName = {
  name: string;
};

export type AcmeAccountRow = {
  account: AcmeAccountDetails;
  directory: string;
  location: string;
  tos?: string;
};

export type AcmeChallengeType = {
  id: string;
  name: string;
  type: string;
  schema: AcmeSchema;
};

export type AcmeDirectory = {
  name: string;
  url: string;
};

export type AcmeField = {
  description: string;
  type: string;
};

export type AcmeMetadata = {
  termsOfService?: string;
  website?: string;
  caaIdentities: string[];
  externalAccountRequired: 0 | 1;
};

export type AcmePluginRow = {
  plugin: string;
  type: string;
  api?: string;
  data?: string;
  nodes?: string;
  disable?: 0 | 1;
  'validation-delay'?: number;
  digest: string;
};

export type AcmeSchema = {
  fields: { [key: string]: AcmeField };
};

export type AcmeStatus = {
  state: 'unconfigured' | 'not-ordered' | 'custom' | 'managed';
  account: string;
  domains: string[];
  notafter?: number;
  'next-renewal'?: number;
  failures: number;
  error?: string;
  'error-coded'?: CodedMessage;
};

export type AddedFactor = {
  id?: string;
  recovery?: string[];
  challenge?: string;
};

export type AffectedClaims = {
  guests: number[];
};

export type AgentProcess = {
  pid: number;
};

export type AgentResult = {
  result: unknown;
};

export type ApiVersion = {
  version: string;
  release: string;
  repoid: string;
};

export type AptFile = {
  path: string;
  'file-type': string;
  repositories: AptRepository[];
};

export type AptOption = {
  Key: string;
  Values: string[];
};

export type AptPackage = {
  Package: string;
  Title: string;
  Description: string;
  OldVersion?: string;
  Version: string;
  Origin: string;
  Arch: string;
  Priority: string;
  Section: string;
  CurrentState?: string;
  RunningKernel?: string;
};

export type AptRepositories = {
  digest: string;
  files: AptFile[];
  errors: string[];
  infos: string[];
  'standard-repos': string[];
};

export type AptRepository = {
  FileType: string;
  Enabled: 0 | 1;
  Types: string[];
  URIs: string[];
  Suites: string[];
  Components: string[];
  Options: AptOption[];
};

export type ArmedWatchdog = {
  watchdog: string;
  'reset-within-ms': number;
};

export type BackupGuestResult = {
  vmid: number;
  success?: number;
  removed?: number;
  failure?: number;
  error?: string;
  'error-coded'?: CodedMessage;
  upid?: string;
  due?: number;
  jobs: string[];
};

export type BackupJobContents = {
  children: BackupJobGuest[];
};

export type BackupJobGuest = {
  id: number;
  name: string;
  type: string;
  children: BackupJobVolume[];
};

export type BackupJobResult = {
  id: string;
  nodes: BackupNodeResult[];
};

export type BackupJobRow = {
  id: string;
  type: string;
  'next-run'?: number;
} & { [key: string]: OptionValue };

export type BackupJobVolume = {
  id: string;
  name: string;
  included: 0 | 1;
  reason: string;
  'reason-coded'?: CodedMessage;
  leaf: 0 | 1;
};

export type BackupNodeResult = {
  node: string;
  endtime?: number;
  guests?: number;
  failed?: number;
  error?: string;
  'error-coded'?: CodedMessage;
  upid?: string;
  due?: number;
};

export type BackupResultsAnswer = {
  jobs: BackupJobResult[];
  guests: BackupGuestResult[];
};

export type BackupVerification = {
  state: string;
  time: number;
  reason?: string;
  'reason-coded'?: CodedMessage;
};

export type BootInfo = {
  mode: string;
};

export type BootTest = {
  state: 'passed' | 'failed' | 'not-tested';
  time: number;
  seconds: number;
  reason: string;
  'reason-coded'?: CodedMessage;
};

export type BootWitness = {
  witness: 0 | 1;
};

export type CapacityReport = {
  absorbs: number;
  exact: 0 | 1;
  promised: number;
  enforce: string;
  kept: 0 | 1;
  text: string;
  'text-coded'?: CodedMessage;
  beyond?: ForecastData;
};

export type CephDaemon = {
  name: string;
  state: string;
  host: string;
  addr?: string;
  ceph_version?: string;
  ceph_version_short?: string;
  quorum?: 0 | 1;
  fs_name?: string;
  rank?: number;
};

export type CephFileSystem = {
  name: string;
  metadata_pool: string;
  metadata_pool_id?: number;
  data_pools?: string[];
  data_pool: string;
};

export type CephFlag = {
  name: string;
  description: string;
  'description-coded'?: CodedMessage;
  value: 0 | 1;
};

export type CephOsd = {
  id: number;
  name: string;
  type: string;
  leaf: 0 | 1;
  host: string;
  device_class?: string;
  crush_weight?: number;
  reweight?: number;
  status: string;
  in: 0 | 1;
  total_space: number;
  bytes_used: number;
  percent_used: number;
  pgs: number;
};

export type CephPool = {
  pool: number;
  pool_name: string;
  size: number;
  min_size: number;
  pg_num: number;
  pg_autoscale_mode?: string;
  crush_rule: number;
  crush_rule_name: string;
  type: string;
  application_metadata: { [key: string]: unknown };
  bytes_used: number;
  percent_used: number;
};

export type CephPoolSettings = {
  application?: string;
  application_list?: string[];
  autoscale_status?: { [key: string]: unknown };
  crush_rule?: string;
  fast_read: 0 | 1;
  hashpspool: 0 | 1;
  id: number;
  min_size: number;
  name: string;
  'nodeep-scrub': 0 | 1;
  nodelete: 0 | 1;
  nopgchange: 0 | 1;
  noscrub: 0 | 1;
  nosizechange: 0 | 1;
  pg_autoscale_mode?: string;
  pg_num: number;
  pg_num_min?: number;
  pgp_num?: number;
  size: number;
  statistics?: { [key: string]: unknown };
  target_size?: number;
  target_size_ratio?: number;
  use_gmt_hitset: 0 | 1;
  write_fadvise_dontneed: 0 | 1;
};

export type CephProblem = {
  check: string;
  severity: string;
  summary: string;
  remedy: string;
  'remedy-coded'?: CodedMessage;
};

export type CephSafety = {
  safe: 0 | 1;
  status?: string;
  'status-coded'?: CodedMessage;
};

export type CertificateRow = {
  filename: string;
  fingerprint: string;
  subject: string;
  issuer: string;
  notbefore: number;
  notafter: number;
  san: string[];
  'public-key-type': string;
  'public-key-bits'?: number;
  pem: string;
};

export type ChangedStorage = {
  storage: string;
  type: string;
};

export type ChangedToken = {
  expire: number;
  privsep: 0 | 1;
  comment?: string;
  'full-tokenid'?: string;
  value?: string;
};

export type CheckedQemuCommand = {
  words: string[];
  missing: string[];
  'missing-coded'?: CodedMessage[];
};

export type ChosenPoint = {
  vmid: number;
  name: string;
  point?: string;
  taken?: number;
  age?: number;
  here: 0 | 1;
};

export type ClaimAnswer = {
  claims: string;
  absent: string[];
};

export type ClaimStatus = {
  vmid: number;
  state: 'owner' | 'waiting' | 'unconfirmed' | 'contested' | 'released' | 'standby' | 'superseded' | 'ownerless' | 'unreadable';
  remote?: string;
  identity?: string;
  generation?: number;
  'both-ran': 0 | 1;
  reason?: string;
  'reason-coded'?: CodedMessage;
};

export type ClockProblem = {
  node: string;
  level: string;
  text: string;
};

export type ClockReport = {
  'time-ms': number;
  others: PeerClock[];
  findings: ClockProblem[];
};

export type ClusterChange = {
  after: number;
  node: string;
  quorate: 0 | 1;
};

export type ClusterFirewallStatus = {
  enable: 0 | 1;
  'awaits-enforcement': 0 | 1;
  nodes: NodeFirewallStatus[];
};

export type ClusterFsReport = {
  node: string;
  cluster: string;
  quorate: 0 | 1;
  synced: 0 | 1;
  foreign: 0 | 1;
  unresponsive: string[];
  writable: 0 | 1;
  majority: 0 | 1;
  epoch: number;
  because: string;
  version: number;
  seconds: number;
  transactions: number;
  'row-bytes': number;
  'disk-bytes': number;
  'p50-micros': number;
  'p99-micros': number;
  discarded: DiscardedMergeRow[];
  space?: DatabaseSpaceRow;
};

export type ClusterLogRow = {
  uid: number;
  time: number;
  pri: number;
  tag: string;
  pid: number;
  node: string;
  user: string;
  msg: string;
};

export type ClusterStatusRow = {
  type: 'cluster' | 'node';
  id: string;
  name: string;
  version?: number;
  nodes?: number;
  quorate?: 0 | 1;
  nodeid?: number;
  ip?: string;
  online?: 0 | 1;
  local?: 0 | 1;
  level?: string;
  'space-level'?: string;
  'space-warning'?: string;
  'space-warning-coded'?: CodedMessage;
};

export type CodedMessage = {
  code: string;
  args: { [key: string]: unknown };
  text: string;
};

export type CommonCpuModel = {
  type: string;
  next: string;
  lacking: { [key: string]: string[] };
  silent: string[];
};

export type CompiledFirewall = {
  ruleset: string;
};

export type ComponentRow = {
  id: string;
  type: string;
  name: string;
  nodes: string[];
};

export type ConsoleOffer = {
  port: number;
  ticket: string;
  user: string;
  upid: string;
  cert?: string;
  password?: string;
};

export type ContainerAddress = {
  'ip-address': string;
  'ip-address-type': string;
  prefix: number;
};

export type ContainerCpus = {
  vmid: number;
  cpus: string;
};

export type ContainerLink = {
  name: string;
  hwaddr: string;
  'hardware-address': string;
  inet?: string;
  inet6?: string;
  'ip-addresses': ContainerAddress[];
};

export type ContainerRow = {
  vmid: number;
  name: string;
  status: string;
  cpus: number;
  maxmem: number;
  maxdisk: number;
  disk: number;
  uptime: number;
  cpu: number;
  mem: number;
  netin: number;
  netout: number;
  diskread: number;
  diskwrite: number;
  'status-reason'?: string;
  'status-reason-coded'?: CodedMessage;
  held?: number;
  qmpstatus?: string;
  pid?: number;
  lock?: string;
  tags?: string;
  template?: 0 | 1;
  misplaced?: string;
  'misplaced-coded'?: CodedMessage;
  type: string;
  swap?: number;
  maxswap?: number;
} & { [key: string]: number };

export type ContainerStatusAnswer = {
  vmid: number;
  name: string;
  status: string;
  cpus: number;
  maxmem: number;
  maxdisk: number;
  disk: number;
  uptime: number;
  cpu: number;
  mem: number;
  netin: number;
  netout: number;
  diskread: number;
  diskwrite: number;
  'status-reason'?: string;
  'status-reason-coded'?: CodedMessage;
  held?: number;
  qmpstatus?: string;
  pid?: number;
  lock?: string;
  tags?: string;
  template?: 0 | 1;
  misplaced?: string;
  'misplaced-coded'?: CodedMessage;
  type: string;
  swap?: number;
  maxswap?: number;
  ha: HaManagement;
} & { [key: string]: number };

export type CorosyncNodeRow = {
  node: string;
  name: string;
  nodeid: string;
  quorum_votes: string;
};

export type CpuModelRow = {
  name: string;
  vendor: string;
  custom: 0 | 1;
};

export type CreatedToken = {
  'full-tokenid': string;
  info: TokenSettings;
  value: string;
};

export type CrushBucket = {
  id: number;
  name: string;
  type: string;
  leaf: 0 | 1;
  children: (CrushBucket | CephOsd)[];
};

export type CrushRoots = {
  leaf: 0 | 1;
  children: (CrushBucket | CephOsd)[];
};

export type CrushRule = {
  name: string;
};

export type DatabaseSpaceRow = {
  level: string;
  'free-bytes': number;
  'total-bytes': number;
  'reserve-bytes': number;
  'growth-bytes': number;
  'no-reserve': string;
  warning: string;
};

export type DatastoreStatus = {
  storage: string;
  total?: number;
  used?: number;
  'read-only': 0 | 1;
  backups?: number;
  damaged?: number;
  unverified?: number;
  usage?: DatastoreUsage;
  deduplication?: number;
  'sync-to'?: string;
  jobs: MaintenanceStatus[];
};

export type DatastoreUsage = {
  time: number;
  logical: number;
  stored: number;
  chunks: number;
  freed: number;
};

export type DirectoryMount = {
  unitfile: string;
  path: string;
  device: string;
  type: string;
  options: string;
};

export type DiscardedMergeRow = {
  time: number;
  changes: number;
  directory: string;
  notice: string;
};

export type DnsSettings = {
  search?: string;
  dns1?: string;
  dns2?: string;
  dns3?: string;
};

export type EndedMigration = {
  accepted: 0 | 1;
  problem?: string;
};

export type ExportedKey = {
  fingerprint: string;
  key: string;
};

export type FactorRow = {
  id: string;
  type: string;
  description: string;
  'description-coded'?: CodedMessage;
  created: number;
  enable: 0 | 1;
};

export type FactorTypes = {
  types: string[];
};

export type Fault = {
  kind: string;
  name: string;
  stage: string;
  seconds: number;
  evidence: string;
  remaining: number;
  text: string;
  'text-coded'?: CodedMessage;
  action: string;
  effect: string;
  'effect-coded'?: CodedMessage;
  guests: GuestEntry[];
};

export type FeatureSupport = {
  hasFeature: 0 | 1;
  nodes?: string[];
};

export type FenceConfirmation = {
  node: string;
  confirmed: 0 | 1;
};

export type FenceDeviceRow = {
  device: string;
  agent: string;
  ip?: string;
  username?: string;
  options: string;
  nodes: string[];
  priority?: number;
  problem?: string;
  'problem-coded'?: CodedMessage;
  warnings: string[];
  'warnings-coded'?: CodedMessage[];
};

export type FenceDrillResult = {
  time: number;
  passed: 0 | 1;
  detail: string;
  'detail-coded'?: CodedMessage;
};

export type FenceSettings = {
  delay: string;
  'power-on': 0 | 1;
};

export type FenceSwitchReading = {
  node: string;
  switch: string;
  state: string;
  power?: 'off' | 'on' | 'unknown';
  detail?: string;
  seconds?: number;
  passed?: 0 | 1;
  warning?: string;
  'warning-coded'?: CodedMessage;
  cipher?: number;
  hint?: string;
  'hint-coded'?: CodedMessage;
};

export type FenceSwitchRow = {
  node: string;
  switch: string;
  state: string;
  agent?: string;
  priority?: number;
  usable: 0 | 1;
  checked?: number;
  'checked-by'?: string;
  warning?: string;
  'warning-coded'?: CodedMessage;
  drill?: FenceDrillResult;
  options: FenceSettings;
  'cluster-options': FenceSettings;
  delay: number;
  'power-on': 0 | 1;
};

export type FileChangeRow = {
  number: number;
  time: number;
  node: string;
  user: string;
  program: string;
  change: string;
  directory: 0 | 1;
  other?: string;
  size: number;
  first: number;
  last: number;
  synced: 0 | 1;
  diff?: string;
};

export type FileNoticeRow = {
  file: string;
  line?: number;
  reason: string;
  'reason-coded'?: CodedMessage;
};

export type FileRow = {
  filepath: string;
  text: string;
  type: string;
  leaf: 0 | 1;
  size?: number;
  mtime?: number;
};

export type FindingGuest = {
  type: string;
  vmid: number;
  name: string;
};

export type FirewallAlias = {
  name: string;
  cidr: string;
  comment?: string;
  ipversion?: number;
  digest: string;
};

export type FirewallDevice = {
  name: string;
  firewall: 0 | 1;
};

export type FirewallEnforcement = {
  changed: 0 | 1;
  lacking: string[];
  'lacking-coded'?: CodedMessage[];
};

export type FirewallExemption = {
  purpose: string;
  direction: 'in' | 'out' | 'forward';
  peers: string[];
  service: string;
};

export type FirewallFinding = {
  file?: string;
  line?: number;
  text: string;
  'text-coded'?: CodedMessage;
};

export type FirewallGroup = {
  group: string;
  comment?: string;
  digest: string;
};

export type FirewallIpSet = {
  name: string;
  comment?: string;
  digest: string;
};

export type FirewallIpSetEntry = {
  cidr: string;
  nomatch?: 0 | 1;
  comment?: string;
  digest: string;
};

export type FirewallMacro = {
  macro: string;
  descr: string;
  services: MacroService[];
};

export type FirewallNetworks = {
  node: string;
  detected: string[];
  'local-network': string[];
  management: string[];
  required: FirewallExemption[];
};

export type FirewallReference = {
  type: 'alias' | 'ipset';
  name: string;
  ref: string;
  scope: 'dc' | 'guest';
  comment?: string;
};

export type FirewallRule = {
  pos: number;
  type: string;
  action: string;
  enable: 0 | 1;
  macro?: string;
  iface?: string;
  source?: string;
  dest?: string;
  proto?: string;
  dport?: string;
  sport?: string;
  'icmp-type'?: string;
  log?: string;
  comment?: string;
  ipversion?: number;
  digest: string;
  unparsed?: string;
  line?: number;
  errors?: { [key: string]: string | CodedMessage };
};

export type FirewallSimulation = {
  action: 'ACCEPT' | 'DROP' | 'REJECT';
  source: string;
  dest: string;
  protocol: string;
  sport?: number;
  dport?: number;
  steps: FirewallSimulationStep[];
  notes: string[];
  'notes-coded'?: CodedMessage[];
};

export type FirewallSimulationStep = {
  endpoint: string;
  node: string;
  direction: 'in' | 'out' | 'forward';
  action: 'ACCEPT' | 'DROP' | 'REJECT';
  reason: string;
  'reason-coded'?: CodedMessage;
  file?: string;
  line?: number;
  text?: string;
};

export type ForecastCause = {
  cause: 'no-quorum' | 'local-resource' | 'not-managed' | 'disarmed' | 'error' | 'placement';
  resource?: string;
  'resource-coded'?: CodedMessage;
};

export type ForecastData = {
  lost: string[];
  votes: number;
  quorum: number;
  quorate: 0 | 1;
  'witness-away'?: 0 | 1;
  warnings?: string[];
  'warnings-coded'?: CodedMessage[];
  settled: 0 | 1;
  'all-ha-guests-run': 0 | 1;
  seconds: number;
  restarts: ForecastRestart[];
  stranded: ForecastStranded[];
  moves: ForecastMove[];
  text: string[];
  targets?: ForecastTarget[];
  fencing?: ForecastFencing[];
  causes?: { [key: string]: ForecastCause };
  impact?: LossImpact;
  validation?: string[];
  'validation-coded'?: CodedMessage[];
};

export type ForecastFencing = {
  node: string;
  device: 0 | 1;
  seconds?: number;
};

export type ForecastMove = {
  sid: string;
  name: string;
  from: string;
  to: string;
  why?: string;
  'why-coded'?: CodedMessage;
};

export type ForecastRestart = {
  sid: string;
  name: string;
  from: string;
  to: string;
  'ordered-seconds': number;
  'runs-seconds': number;
  refusals: string[];
  'refusals-coded'?: CodedMessage[];
  'replica-node'?: string;
  'replica-minutes'?: number;
  'newer-replicas'?: SkippedReplica[];
  waits: ForecastWait[];
  probe?: string;
  'probe-counts-seconds'?: number;
};

export type ForecastStranded = {
  sid: string;
  name: string;
  from: string;
  ha: 0 | 1;
  why: string;
  'why-coded'?: CodedMessage;
  expendable?: 0 | 1;
  overcommits?: 0 | 1;
};

export type ForecastTarget = {
  node: string;
  maxmem?: number;
  assigned: number;
  added: number;
};

export type ForecastWait = {
  rule: string;
  after: string[];
  'in-vain': 0 | 1;
};

export type Grants = {
  guests: 0 | 1;
  storages: string[];
  bridges: string[];
  'any-bridge': 0 | 1;
};

export type Greeting = {
  cluster?: string;
  version: string;
  protocol: number;
  'oldest-protocol': number;
  grants: Grants;
};

export type GroupDetails = {
  members: string[];
  comment?: string;
};

export type GroupRow = {
  groupid: string;
  users: string;
  comment?: string;
};

export type GuestEntry = {
  sid: string;
  outcome: string;
  'outcome-coded'?: CodedMessage;
  remedy: string;
  'remedy-coded'?: CodedMessage;
};

export type GuestFirewallStatus = {
  node: string;
  state: 'disabled' | 'running' | 'stopped' | 'waiting' | 'failed' | 'unknown';
  'cluster-enable': 0 | 1;
  enable: 0 | 1;
  filtered: 0 | 1;
  bypassed: 0 | 1;
  devices: FirewallDevice[];
  problems: FirewallFinding[];
};

export type GuestNicCounters = {
  vmid: string;
  dev: string;
  in: string;
  out: string;
};

export type GuestProtection = {
  vmid: number;
  type: 'qemu' | 'lxc';
  name: string;
  node: string;
  pool: string;
  losses: LossStatement[];
};

export type GuestResult = {
  identity: string;
  vmid: number;
  name: string;
  state: 'ready' | 'started' | 'stopped' | 'failed' | 'unknown';
  'elapsed-ms'?: number;
  'point-age'?: number;
  error?: string;
  'error-coded'?: CodedMessage;
};

export type HaArmingRow = {
  type: string;
  id: string;
  node: string;
  status: string;
  'status-coded'?: CodedMessage;
  'armed-state': string;
  resource_mode?: string;
  'armed-again'?: number;
};

export type HaDaemonRow = {
  type: string;
  id: string;
  node: string;
  status: string;
  'status-coded'?: CodedMessage;
  timestamp: number;
  'daemon-state': string;
  'guests-left'?: RemainingGuest[];
};

export type HaDefaultGuestRow = {
  sid: string;
  node: string;
  state: string;
  reason: string;
  'reason-coded'?: CodedMessage;
};

export type HaDefaultListing = {
  enable: number;
  pools: HaDefaultPoolRow[];
  guests: HaDefaultGuestRow[];
};

export type HaDefaultPoolRow = {
  pool: string;
  enable: number;
  problem: string;
  'problem-coded'?: CodedMessage;
};

export type HaDownRow = {
  type: string;
  id: string;
  node: string;
  status: string;
  'status-coded'?: CodedMessage;
  sid: string;
  state: string;
  reason: string;
  'reason-coded'?: CodedMessage;
};

export type HaFenceDeviceRow = {
  type: string;
  id: string;
  node: string;
  status: string;
  'status-coded'?: CodedMessage;
  state: string;
  warning: string;
  'warning-coded'?: CodedMessage;
};

export type HaGroupRow = {
  group: string;
  type: string;
  digest: string;
} & { [key: string]: OptionValue };

export type HaLine = {
  type: string;
  id: string;
  node: string;
  status: string;
  'status-coded'?: CodedMessage;
};

export type HaManagement = {
  managed: 0 | 1;
};

export type HaMoveBlocker = {
  sid: string;
  cause: string;
};

export type HaMoveResult = {
  sid: string;
  'requested-node': string;
  'comigrated-resources'?: string[];
  'blocking-resources'?: HaMoveBlocker[];
  reason?: string;
  'reason-coded'?: CodedMessage;
  warning?: string;
  'warning-coded'?: CodedMessage;
};

export type HaNoticeRow = {
  type: string;
  id: string;
  node: string;
  status: string;
  'status-coded'?: CodedMessage;
  file: string;
  line: number;
  reason: string;
  'reason-coded'?: CodedMessage;
};

export type HaOrderRow = {
  type: string;
  id: string;
  node: string;
  status: string;
  'status-coded'?: CodedMessage;
  sid: string;
  rule: string;
  after: string[];
  ready: string;
  since: number;
  until?: number;
};

export type HaProbeConfig = {
  sid: string;
  type: string;
  problem?: string;
  'problem-coded'?: CodedMessage;
  node?: string;
  health?: string;
  digest: string;
} & { [key: string]: OptionValue };

export type HaProbeRow = {
  type: string;
  id: string;
  node: string;
  status: string;
  'status-coded'?: CodedMessage;
  sid: string;
  state: string;
  healthy: 0 | 1;
  strikes: number;
  check: string;
  since: number;
  'next-look': number;
  reason?: string;
  'reason-coded'?: CodedMessage;
  failed?: number;
  failure?: string;
};

export type HaQuorumRow = {
  type: string;
  id: string;
  node: string;
  status: string;
  'status-coded'?: CodedMessage;
  quorate: 0 | 1;
};

export type HaResourceRow = {
  sid: string;
  type: string;
  state: string;
  digest: string;
} & { [key: string]: OptionValue };

export type HaRuleRow = {
  rule: string;
  type: string;
  problem?: string;
  'problem-coded'?: CodedMessage;
  digest: string;
} & { [key: string]: OptionValue };

export type HaServiceRow = {
  type: string;
  id: string;
  node: string;
  status: string;
  'status-coded'?: CodedMessage;
  sid: string;
  state: string;
  crm_state?: string;
  request_state?: string;
  max_restart?: number;
  max_relocate?: number;
  failback?: 0 | 1;
  'auto-rebalance'?: 0 | 1;
  impairment?: string;
};

export type HaSiteRow = {
  site?: string;
  nodes?: string;
  problem?: string;
  'problem-coded'?: CodedMessage;
};

export type HealthAnswer = {
  status: 'ok' | 'untested' | 'unknown' | 'warning' | 'critical';
  'exit-code': number;
  checks: HealthCheckRow[];
  findings: HealthFinding[];
  hidden: number;
};

export type HealthCheckRow = {
  name: string;
  status: 'ok' | 'untested' | 'unknown' | 'warning' | 'critical';
  summary: string;
  'summary-coded'?: CodedMessage;
  age: number;
  unused?: 0 | 1;
  partial?: 0 | 1;
};

export type HealthFinding = {
  id: string;
  check: string;
  status: 'ok' | 'untested' | 'unknown' | 'warning' | 'critical';
  title: string;
  'title-coded'?: CodedMessage;
  remedy: string;
  'remedy-coded'?: CodedMessage;
  'job-id'?: string;
  node?: string;
  storage?: string;
  vmid?: string;
  'guests-title'?: string;
  'guests-title-coded'?: CodedMessage;
  guests?: FindingGuest[];
  effects: string[];
  'effects-coded'?: CodedMessage[];
  explains: HealthFinding[];
};

export type HostCpuInfo = {
  model: string;
  cpus: number;
  sockets: number;
  cores: number;
  mhz: string;
  flags: string;
  user_hz: number;
  hvm: string;
};

export type HostDetails = {
  uptime: number;
  cpu: number;
  wait: number;
  idle: number;
  loadavg: string[];
  cpuinfo: HostCpuInfo;
  memory: HostMemoryUsage;
  swap: SwapUsage;
  rootfs: RootUsage;
  ksm: KsmUsage;
  'boot-info': BootInfo;
  'current-kernel': KernelInfo;
  kversion: string;
  pveversion: string;
} & { [key: string]: number };

export type HostInterface = {
  iface: string;
  type: string;
  method?: string;
  address?: string;
  netmask?: string;
  cidr?: string;
  gateway?: string;
  comments?: string;
  method6?: string;
  address6?: string;
  netmask6?: string;
  cidr6?: string;
  gateway6?: string;
  comments6?: string;
  mtu?: string;
  bridge_ports?: string;
  bridge_vids?: string;
  bridge_stp?: string;
  bridge_fd?: string;
  slaves?: string;
  bond_mode?: string;
  bond_xmit_hash_policy?: string;
  'bond-primary'?: string;
  'vlan-id'?: string;
  'vlan-raw-device'?: string;
  bridge_vlan_aware?: 0 | 1;
  autostart?: 0 | 1;
  exists?: 0 | 1;
  active?: 0 | 1;
};

export type HostMemoryUsage = {
  total: number;
  used: number;
  free: number;
  available: number;
};

export type HostPciAddress = {
  id: string;
};

export type HostPciDevice = {
  id: string;
  class: string;
  vendor: string;
  device: string;
  iommugroup: number;
  subsystem_vendor?: string;
  subsystem_device?: string;
  mdev?: 0 | 1;
  vendor_name?: string;
  device_name?: string;
  subsystem_vendor_name?: string;
  subsystem_device_name?: string;
};

export type HostTime = {
  time: number;
  localtime: number;
  timezone: string;
};

export type HostUsbDevice = {
  busnum: number;
  devnum: number;
  class: number;
  level: number;
  port: number;
  vendid: string;
  prodid: string;
  speed: string;
  usbpath?: string;
  manufacturer?: string;
  product?: string;
  serial?: string;
};

export type HostsContent = {
  data: string;
  digest: string;
};

export type ImpactOnFencing = {
  node: string;
  remaining: string[];
  lost: string[];
  text: string;
  'text-coded'?: CodedMessage;
};

export type ImpactOnGuest = {
  sid: string;
  name: string;
  outcome: 'down' | 'held' | 'blocked' | 'unreachable' | 'failed-over' | 'restarted' | 'migrated';
  from: string;
  to: string;
  seconds: number;
  why: string;
  'why-coded'?: CodedMessage;
};

export type ImpairmentOptionList = {
  options: ImpairmentOptionRow[];
  problems: string[];
  'problems-coded'?: CodedMessage[];
  notes: string[];
  'notes-coded'?: CodedMessage[];
  digest: string;
};

export type ImpairmentOptionRow = {
  key: string;
  value: string;
  fallback: string;
  recommended: string;
  choices: string[];
  description: string;
  'description-coded'?: CodedMessage;
};

export type ImpairmentOverview = {
  nodes: NodeEntry[];
  problems: string[];
  'problems-coded'?: CodedMessage[];
  notes: string[];
  'notes-coded'?: CodedMessage[];
};

export type ImportMetadata = {
  type: string;
  source: string;
  'create-args': { [key: string]: OptionValue };
  disks: { [key: string]: string };
  net: { [key: string]: ImportedNic };
};

export type ImportedNic = {
  model: string;
};

export type IncidentCounts = {
  guests: number;
  recovered: number;
  unknown: number;
  down: number;
};

export type IncidentDisplacement = {
  sid: string;
  vmid: number;
  what: string;
  'what-coded'?: CodedMessage;
};

export type IncidentEvidence = {
  time: number;
  kind: string;
  by: string;
  detail: string;
  'detail-coded'?: CodedMessage;
};

export type IncidentGuest = {
  vmid: number;
  type: string;
  name: string;
  ha: 0 | 1;
  from: string;
  outcome: 'down' | 'error' | 'restarted' | 'kept-running' | 'removed' | 'unknown';
  to?: string;
  running?: number;
  downtime?: number;
  'data-loss'?: string;
  'data-loss-coded'?: CodedMessage;
};

export type IncidentHold = {
  vmid: number;
  type: string;
  node: string;
  since: number;
  seconds: number;
  reason: string;
  'reason-coded'?: CodedMessage;
};

export type IncidentHolds = {
  nodes: string[];
  resumed: number;
  stopped: number;
  seconds: number;
  only: 0 | 1;
  guests: IncidentHold[];
};

export type IncidentImpairment = {
  kind: string;
  node: string;
  cause: string;
  'cause-coded'?: CodedMessage;
  detail: string;
  'detail-coded'?: CodedMessage;
  moved: number;
  seconds: number;
  ended: number;
  moves: IncidentMove[];
};

export type IncidentMove = {
  vmid: number;
  type: string;
  outcome: 'moving' | 'migrated' | 'restarted' | 'stayed' | 'stopped';
  to: string;
  seconds: number;
};

export type IncidentNode = {
  node: string;
  lost: number;
  proof?: string;
  fenced?: number;
  returned?: number;
  evidence: IncidentEvidence[];
};

export type IncidentPhase = {
  name: string;
  seconds: number;
  estimated: 0 | 1;
};

export type IncidentQuorum = {
  lost: number;
  regained: number;
  by: string;
};

export type IncidentReport = {
  number: number;
  time: number;
  title: string;
  'title-coded'?: CodedMessage;
  open: 0 | 1;
  lost: number;
  settled: 0 | 1;
  'failover-seconds'?: number;
  quorum?: IncidentQuorum;
  counts: IncidentCounts;
  nodes: IncidentNode[];
  phases: IncidentPhase[];
  guests: IncidentGuest[];
  holds?: IncidentHolds;
  displaced?: IncidentDisplacement[];
  impairment?: IncidentImpairment;
  text: string;
};

export type InterruptedRun = {
  kind: 'test' | 'switchover' | 'failover' | 'failback';
  node: string;
  'completed-by': 'test' | 'switchover' | 'failover' | 'failback';
};

export type IssuedJoinToken = {
  information: string;
  seconds: number;
};

export type IssuedRemoteToken = {
  remote: string;
  token: string;
};

export type KernelInfo = {
  sysname: string;
  release: string;
  version: string;
  machine: string;
};

export type KeyStatus = {
  state: 'none' | 'unexported' | 'ready' | 'missing' | 'damaged';
  fingerprint?: string;
  exported?: number;
  reason?: string;
  'reason-coded'?: CodedMessage;
};

export type KsmUsage = {
  shared: number;
};

export type LedgerEvidence = {
  kind: string;
  at_ms: number;
  since_loss_ms: number;
  by: string;
  detail: string;
};

export type LedgerProof = {
  proof: string;
  at_ms: number;
  since_loss_ms: number;
  by: string;
};

export type LedgerRow = {
  node: string;
  member: 0 | 1;
  evidence: LedgerEvidence[];
  proven?: LedgerProof;
  history: LedgerEvidence[][];
};

export type LinkEnd = {
  link: number;
  node: string;
  address: string;
  connected: 0 | 1;
  'latency-ms'?: number;
};

export type LocalDrive = {
  volid: string;
  drivename: string;
  cdrom: 0 | 1;
};

export type LoginAnswer = {
  username: string;
  ticket?: string;
  CSRFPreventionToken?: string;
  clustername?: string;
  cap?: { [key: string]: { [key: string]: number } };
  NeedTFA?: 0 | 1;
};

export type LossImpact = {
  components: string[];
  effects: string[];
  'effects-coded'?: CodedMessage[];
  fencing: ImpactOnFencing[];
  guests: ImpactOnGuest[];
  unknown: string[];
  'unknown-coded'?: CodedMessage[];
};

export type LossStatement = {
  loss: 'host' | 'site' | 'deletion';
  cost: RecoveryCost;
  target: RecoveryTarget;
  state: 'none' | 'met' | 'unproven' | 'missed';
  reason: string;
  'reason-coded'?: CodedMessage;
};

export type LvmGroup = {
  name: string;
  size: number;
  free: number;
  lvcount: number;
  children: LvmPhysicalVolume[];
  leaf: 0 | 1;
};

export type LvmPhysicalVolume = {
  name: string;
  size: number;
  free: number;
  leaf: 0 | 1;
};

export type LvmTree = {
  leaf: 0 | 1;
  children: LvmGroup[];
};

export type MachineTypeRow = {
  id: string;
  type: string;
  version: string;
};

export type MacroService = {
  proto: string;
  dport?: string;
  sport?: string;
  'icmp-type'?: string;
};

export type MaintenancePreview = {
  guests: RemainingGuest[];
  'ceph-obstacle': string;
  'ceph-obstacle-coded'?: CodedMessage;
};

export type MaintenanceResult = {
  node: string;
  staying: RemainingGuest[];
};

export type MaintenanceRun = {
  upid: string;
  starttime: number;
  endtime: number;
  error?: string;
  'error-coded'?: CodedMessage;
};

export type MaintenanceStatus = {
  job: 'gc' | 'verify' | 'sync';
  schedule?: string;
  'next-run'?: number;
  node?: string;
  running?: string;
  last?: MaintenanceRun;
};

export type MappingFault = {
  severity: string;
  message: string;
  'message-coded'?: CodedMessage;
};

export type MatcherField = {
  name: string;
};

export type MatcherFieldValue = {
  field: string;
  value: string;
  comment?: string;
};

export type MediatedType = {
  type: string;
  available: number;
  name: string;
  description: string;
};

export type MetricRow = {
  time: number;
} & { [key: string]: number };

export type MetricServerRow = {
  id: string;
  type: string;
  disable: 0 | 1;
  server?: string;
  port?: OptionValue;
} & { [key: string]: OptionValue };

export type MigrationEstimate = {
  memory: number;
  dirtied: number;
  times: MigrationTime[];
};

export type MigrationReasons = {
  reasons: string[];
  'reasons-coded'?: CodedMessage[];
  'blocking-ha-resources'?: HaMoveBlocker[];
};

export type MigrationTargets = {
  running: 0 | 1;
  'allowed-nodes': string[];
  'not-allowed-nodes': { [key: string]: MigrationReasons };
  'unknown-nodes'?: { [key: string]: MigrationReasons };
};

export type MigrationTime = {
  speed: string;
  'speed-coded'?: CodedMessage;
  seconds?: number;
};

export type MountUsage = {
  mp: string;
  volume: string;
  path: string;
  total: number;
  used: number;
  avail: number;
};

export type NewestPoint = {
  point?: string;
  warnings: string[];
};

export type NodeEntry = {
  node: string;
  state: string;
  monitored: number;
  impairments: Fault[];
  notes: string[];
  'notes-coded'?: CodedMessage[];
  worn: string[];
};

export type NodeFirewallStatus = {
  node: string;
  enable: 0 | 1;
  state: 'disabled' | 'running' | 'stopped' | 'waiting' | 'failed' | 'unknown';
  'host-filtered': 0 | 1;
  guests: number;
  problems: FirewallFinding[];
};

export type NodeHardware = {
  node: string;
  model: string;
  cpu: string;
  memory: number;
  kernel: string;
  qemu: string;
  kvm: 0 | 1;
  adapters: string[];
};

export type NodeOperations = {
  operations: UnfinishedOperation[];
  jobs: ScheduledJobRow[];
};

export type NotificationEntry = {
  name: string;
  origin: string;
  comment?: string;
  'comment-coded'?: CodedMessage;
  disable?: 0 | 1;
  author?: string;
  'from-address'?: string;
  'invert-match'?: 0 | 1;
  mode?: string;
  port?: OptionValue;
  server?: string;
  username?: string;
  body?: string;
  method?: string;
  url?: string;
  mailto?: string[];
  'mailto-user'?: string[];
  header?: string[];
  'match-calendar'?: string[];
  'match-field'?: string[];
  'match-severity'?: string[];
  target?: string[];
  secret?: string[];
  digest?: string;
};

export type NotificationTarget = {
  name: string;
  origin: string;
  comment?: string;
  'comment-coded'?: CodedMessage;
  disable?: 0 | 1;
  type: string;
  unusable?: string;
  'unusable-coded'?: CodedMessage;
};

export type ObstacleAnswer = {
  obstacles: StartObstacleRow[];
  timeout?: number;
};

export type OfferedTemplate = {
  template: string;
  section: string;
  location: string;
  source: string;
  headline?: string;
} & { [key: string]: string };

export type OptionValue = string | number | OptionValue[] | { [key: string]: OptionValue };

export type OsdDetails = {
  osd: OsdMetadata;
  devices: OsdDevice[];
};

export type OsdDevice = {
  device: string;
  size: number;
  type: string;
  dev_node: string;
};

export type OsdMetadata = {
  id?: number;
  hostname?: string;
  osd_objectstore?: string;
  osd_data?: string;
  front_addr?: string;
  back_addr?: string;
  version: string;
};

export type OsdTree = {
  flags: string;
  root: CrushRoots;
};

export type PeerClock = {
  node: string;
  'ahead-ms': number;
  'error-ms': number;
};

export type PendingOption = {
  key: string;
  value?: OptionValue;
  pending?: OptionValue;
  delete?: number;
};

export type PhysicalDisk = {
  devpath: string;
  size: number;
  type: string;
  gpt: 0 | 1;
  mounted: 0 | 1;
  used?: string;
  model?: string;
  serial?: string;
  vendor?: string;
  wwn?: string;
  parent?: string;
  osdid: number;
  'osdid-list'?: number[];
  health?: string;
  wearout?: number;
};

export type PlacementCandidate = {
  node: string;
  current: 0 | 1;
  text: string;
  'text-coded'?: CodedMessage;
  score?: number;
};

export type PlacementEvent = {
  time: number;
  text: string;
  'text-coded'?: CodedMessage;
};

export type PlacementReport = {
  sid: string;
  node?: string;
  state: string;
  because: string[];
  'because-coded'?: CodedMessage[];
  rules: string[];
  'rules-coded'?: CodedMessage[];
  nodes: PlacementCandidate[];
  probe: string[];
  'probe-coded'?: CodedMessage[];
  'waits-for': string[];
  'waits-for-coded'?: CodedMessage[];
  next: string[];
  'next-coded'?: CodedMessage[];
  past: PlacementEvent[];
  'no-failover'?: string;
  'no-failover-coded'?: CodedMessage;
};

export type PlanGuestStatus = {
  vmid: number;
  type: string;
  name: string;
  here: 0 | 1;
  after: number[];
  ready: string[];
  timeout: number;
};

export type PlanStatus = {
  plan: string;
  remote: string;
  'defined-here': 0 | 1;
  options: { [key: string]: string };
  error?: string;
  'error-coded'?: CodedMessage;
  location: 'here' | 'remote' | 'split' | 'none';
  delivered: 0 | 1;
  'delivery-error'?: string;
  'delivery-error-coded'?: CodedMessage;
  'network-checks': 0 | 1;
  'bridge-map': string;
  'test-schedule'?: string;
  guests: PlanGuestStatus[];
  unprotected: number[];
  missing: string[];
  withdrawn: number[];
  paused: number[];
  warnings: string[];
  'warnings-coded'?: CodedMessage[];
  running?: 'test' | 'switchover' | 'failover' | 'failback';
  interrupted?: InterruptedRun;
  'test-overdue'?: number;
  'kept-until'?: number;
  copies: number[];
  'left-over': 0 | 1;
  results: RunResult[];
};

export type PowerResult = {
  node: string;
  power?: string;
  switches?: string[];
  watchdog?: string;
  'timeout-seconds'?: number;
  'off-seconds'?: number;
  'left-seconds'?: number;
};

export type PreparedMigration = {
  node: string;
  ticket: string;
  answer: { [key: string]: string };
  log: string[];
};

export type ProbeAnswer = {
  answer: string;
};

export type ProbeResult = {
  remote: string;
  node: string;
  state: 'ok' | 'unreachable' | 'unusable';
  checked: number;
  since: number;
  'round-trip-ms'?: number;
  version?: string;
  'own-version': string;
  error?: string;
  'error-coded'?: CodedMessage;
};

export type PruneMark = {
  volid: string;
  ctime: number;
  mark: string;
  type: string;
  vmid?: number;
};

export type QDeviceStep = {
  done?: string;
  paste?: string;
  answer?: string;
};

export type RealmRow = {
  realm: string;
  type: string;
  comment?: string;
  default?: 0 | 1;
};

export type RealmSettings = {
  type: string;
  digest?: string;
} & { [key: string]: string };

export type RealmSyncJob = {
  id: string;
  enabled: 0 | 1;
  'next-run'?: number;
} & { [key: string]: string };

export type Receipt = {
  'network-checks': 0 | 1;
};

export type RecoveryCost = {
  recovery: 'automatic' | 'manual' | 'none' | 'not-running' | 'unknown';
  how: string;
  'how-coded'?: CodedMessage;
  downtime?: number;
  'data-loss'?: number;
  shown?: RecoveryProof;
  gaps: string[];
  'gaps-coded'?: CodedMessage[];
};

export type RecoveryPoints = {
  remote: string;
  guests: ChosenPoint[];
  'source-answers'?: 0 | 1;
  points: string;
  warnings: string[];
  'warnings-coded'?: CodedMessage[];
};

export type RecoveryProof = {
  kind: 'incident' | 'test' | 'switchover' | 'failover' | 'failback' | 'boot-test';
  time: number;
  passed: 0 | 1;
  seconds?: number;
  name: string;
};

export type RecoveryTarget = {
  rto?: number;
  rpo?: number;
};

export type RemainingGuest = {
  sid: string;
  reason: string;
  'reason-coded'?: CodedMessage;
  stays: 0 | 1;
};

export type RemoteJobRow = {
  job: string;
  remote?: string;
  guests?: string;
  pool?: string;
  schedule: string;
  rate?: string;
  disable: 0 | 1;
  comment?: string;
  digest: string;
};

export type RemoteRow = {
  remote: string;
  sends: 0 | 1;
  account?: string;
  grants?: Grants;
  options: { [key: string]: string };
};

export type RemoteStatus = {
  remote: string;
  sends: 0 | 1;
  receives: 0 | 1;
  probes: ProbeResult[];
};

export type RemoteSyncRow = {
  job: string;
  remote: string;
  guest: number;
  type: string;
  node: string;
  enabled: 0 | 1;
  schedule: string;
  'last-point'?: number;
  age?: number;
  bytes?: number;
  duration?: number;
  'last-try'?: number;
  'next-sync'?: number;
  failures: number;
  error?: string;
  'error-coded'?: CodedMessage;
  running: 0 | 1;
  overdue: 0 | 1;
  warnings: string[];
};

export type ReplicaPointRow = {
  point: string;
  taken: number;
  age: number;
  bytes: number;
  stopped: 0 | 1;
  suspect: 0 | 1;
};

export type ReplicaResult = {
  vmid: number;
  config: string;
  firewall?: string;
  ha: 0 | 1;
  refusal?: string;
  'refusal-coded'?: CodedMessage;
};

export type ReplicaRow = {
  vmid: number;
  type: string;
  name: string;
  identity: string;
  remote: string;
  source: number;
  node: string;
  storage: string;
  points: number;
  bytes: number;
  age?: number;
  activated: 0 | 1;
  problem?: string;
  'problem-coded'?: CodedMessage;
};

export type ReplicationJobRow = {
  id: string;
  type: string;
  digest?: string;
} & { [key: string]: OptionValue };

export type ReplicationStatusRow = {
  id: string;
  type: string;
  vmtype: string;
  last_sync: number;
  last_try: number;
  duration: number;
  fail_count: number;
  error?: string;
  'error-coded'?: CodedMessage;
  next_sync?: number;
  warning?: string;
  'warning-coded'?: CodedMessage;
  pid?: number;
  'freeze-warning'?: string;
  'freeze-warning-coded'?: CodedMessage;
} & { [key: string]: OptionValue };

export type ReportedGuest = {
  id: string;
  type: 'qemu' | 'lxc';
  vmid: number;
  node: string;
  name: string;
  status: string;
  qmpstatus?: string;
  'status-reason'?: string;
  'status-reason-coded'?: CodedMessage;
  held?: number;
  template: 0 | 1;
  maxcpu: number;
  maxmem: number;
  maxdisk: number;
  cpu: number;
  mem: number;
  disk: number;
  uptime: number;
  netin: number;
  netout: number;
  diskread: number;
  diskwrite: number;
  memhost: number;
  lock?: string;
  'lock-task'?: string;
  tags?: string;
  hastate?: string;
  pool?: string;
};

export type ReportedNode = {
  id: string;
  type: 'node';
  node: string;
  status: 'online' | 'offline';
  level: string;
  unresponsive?: 0 | 1;
  maxcpu?: number;
  maxmem?: number;
  maxdisk?: number;
  cpu?: number;
  mem?: number;
  disk?: number;
  uptime?: number;
  netin?: number;
  netout?: number;
  diskread?: number;
  diskwrite?: number;
  hastate?: string;
};

export type ReportedPool = {
  id: string;
  type: 'pool';
  pool: string;
};

export type ReportedStorage = {
  id: string;
  type: 'storage';
  node: string;
  storage: string;
  status: string;
  disk: number;
  maxdisk: number;
  shared: 0 | 1;
  content: string;
  plugintype: string;
  absent?: number;
  reason?: string;
  'reason-coded'?: CodedMessage;
};

export type ResourceMapping = {
  id: string;
  description: string;
  map: string[];
  checks?: MappingFault[];
  error?: MappingFault[];
  digest?: string;
} & { [key: string]: OptionValue };

export type ResourcePool = {
  poolid: string;
  comment?: string;
  members?: (ReportedGuest | ReportedNode | ReportedStorage | ReportedPool)[];
};

export type RestoreStatus = {
  vmid: number;
  state: string;
  archive?: string;
  percent: number;
  error?: string;
  'error-coded'?: CodedMessage;
  'last-progress': number;
};

export type RestoredFile = {
  path: string;
  action: string;
  notes: string[];
  diff: string;
};

export type Results = {
  now: number;
  results: RunResult[];
  running: string[];
};

export type Risks = {
  obstacle?: string;
  'obstacle-coded'?: CodedMessage;
  unfiltered?: string;
  'unfiltered-coded'?: CodedMessage;
};

export type RoleRow = {
  roleid: string;
  privs: string;
  special: 0 | 1;
};

export type RootUsage = {
  total: number;
  used: number;
  free: number;
  avail: number;
};

export type RunResult = {
  id: string;
  kind: 'test' | 'switchover' | 'failover' | 'failback';
  outcome: 'ok' | 'failed' | 'unknown';
  here: 0 | 1;
  started: number;
  'duration-ms': number;
  bytes?: number;
  error?: string;
  'error-coded'?: CodedMessage;
  guests: GuestResult[];
};

export type SavedConfiguration = {
  file: string;
  files: number;
  warning: string;
};

export type ScannedDataset = {
  pool: string;
};

export type ScannedExport = {
  path: string;
  options: string;
};

export type ScannedGroup = {
  vg: string;
  size: number;
  free: number;
};

export type ScannedShare = {
  share: string;
  description: string;
};

export type ScannedTarget = {
  target: string;
  portal: string;
};

export type ScannedThinPool = {
  lv: string;
};

export type ScheduledJobRow = {
  name: string;
  interval_ms: number;
  running_since?: number;
  last_run?: number;
  error?: string;
};

export type ScheduledTime = {
  timestamp: number;
  utc: string;
};

export type SingleFirewallRule = {
  pos: string;
  type: string;
  action: string;
  enable: 0 | 1;
  macro?: string;
  iface?: string;
  source?: string;
  dest?: string;
  proto?: string;
  dport?: string;
  sport?: string;
  'icmp-type'?: string;
  log?: string;
  comment?: string;
  ipversion?: number;
  digest: string;
  unparsed?: string;
  line?: number;
  errors?: { [key: string]: string | CodedMessage };
};

export type SkippedReplica = {
  'replica-node': string;
  'replica-minutes'?: number;
  why: string;
  'why-coded'?: CodedMessage;
};

export type SmartAttribute = {
  id: string;
  name: string;
  value: number;
  worst: number;
  threshold: number;
  flags: string;
  fail: string;
  raw: string;
};

export type SmartData = {
  health: string;
  type?: string;
  attributes?: SmartAttribute[];
  text?: string;
};

export type SnapshotRow = {
  name: string;
  description: string;
  parent?: string;
  vmstate?: 0 | 1;
  snaptime?: number;
  running?: 0 | 1;
  digest?: string;
};

export type StartObstacleRow = {
  kind: string;
  name: string;
  text: string;
  'text-coded'?: CodedMessage;
};

export type StartOrderRow = {
  rule: string;
  resources: string;
  after: string;
  ready: string;
  timeout: number;
  comment?: string;
  problem?: string;
  'problem-coded'?: CodedMessage;
};

export type StatusRow = {
  vmid: number;
  name: string;
  status: string;
  cpus: number;
  maxmem: number;
  maxdisk: number;
  disk: number;
  uptime: number;
  cpu: number;
  mem: number;
  netin: number;
  netout: number;
  diskread: number;
  diskwrite: number;
  'status-reason'?: string;
  'status-reason-coded'?: CodedMessage;
  held?: number;
  qmpstatus?: string;
  pid?: number;
  lock?: string;
  tags?: string;
  template?: 0 | 1;
  misplaced?: string;
  'misplaced-coded'?: CodedMessage;
} & { [key: string]: number };

export type StorageConfigRow = {
  storage: string;
  type: string;
  content: string;
  digest: string;
} & { [key: string]: OptionValue };

export type StorageFormats = {
  default: string;
  supported: string[];
};

export type StorageStatusRow = {
  storage?: string;
  type: string;
  content: string;
  enabled: 0 | 1;
  shared: 0 | 1;
  active: 0 | 1;
  total: number;
  used: number;
  avail: number;
  used_fraction?: number;
  absent?: number;
  reason?: string;
  'reason-coded'?: CodedMessage;
  formats?: StorageFormats;
  reachability?: string;
  'read-only'?: 0 | 1;
};

export type StorageVolume = {
  volid: string;
  content: string;
  format: string;
  size: number;
  ctime?: number;
  vmid?: number;
  parent?: string;
  subtype?: string;
  protected?: 0 | 1;
  notes?: string;
  path?: string;
  used?: number;
  encrypted?: string;
  verification?: BackupVerification;
  'boot-test'?: BootTest;
  pinned?: string[];
  owner?: string;
  suspect?: string;
  'suspect-coded'?: CodedMessage;
};

export type StretchStatus = {
  enabled: 0 | 1;
  tiebreaker: string;
  missing: string[];
  'missing-coded'?: CodedMessage[];
  steps: string[];
};

export type SwapUsage = {
  total: number;
  used: number;
  free: number;
};

export type SyncTicket = {
  node: string;
  ticket: string;
};

export type Synced = {
  point: string;
  bytes: number;
};

export type TargetVolume = {
  size?: number;
  mtime?: number;
  copy?: string;
  'copy-coded'?: CodedMessage;
};

export type TaskLogLine = {
  n: number;
  t: string;
};

export type TaskState = {
  upid: string;
  node: string;
  pid: number;
  pstart: number;
  starttime: number;
  type: string;
  id: string;
  user: string;
  tokenid?: string;
  status: 'running' | 'stopped';
  exitstatus?: string;
  'exitstatus-coded'?: CodedMessage;
};

export type TaskSummary = {
  upid: string;
  node: string;
  pid: number;
  pstart: number;
  starttime: number;
  type: string;
  id: string;
  user: string;
  endtime?: number;
  status?: string;
  'status-coded'?: CodedMessage;
};

export type TemplateMirrorRow = {
  id?: string;
  url?: string;
  'verify-signature'?: 0 | 1;
  error?: string;
};

export type ThinPoolUsage = {
  vg: string;
  lv: string;
  lv_size: number;
  used: number;
  metadata_size: number;
  metadata_used: number;
};

export type TiebreakerCommand = {
  paste: string;
};

export type TokenRow = {
  expire: number;
  privsep: 0 | 1;
  comment?: string;
  tokenid: string;
};

export type TokenSettings = {
  expire: number;
  privsep: 0 | 1;
  comment?: string;
};

export type UncoveredGuest = {
  vmid: number;
  name?: string;
  type: string;
};

export type UnfinishedOperation = {
  kind: string;
  subject: string;
  phase: string;
  state: string;
  persistent: 0 | 1;
  allocated: string[];
  upid?: string;
  error?: string;
};

export type UnitStatus = {
  service: string;
  name: string;
  desc: string;
  state: string;
  'active-state': string;
  'unit-state': string;
};

export type UnmetRequirements = {
  missing: string[];
  'missing-coded'?: CodedMessage[];
};

export type UpdatePlan = {
  nodes: UpdatePlanNode[];
  obstacles: string[];
  'obstacles-coded'?: CodedMessage[];
};

export type UpdatePlanGuest = {
  vmid: number;
  type: string;
  action: 'migrate' | 'restart-migrate' | 'stop' | 'refuse';
  reason: string;
  'reason-coded'?: CodedMessage;
};

export type UpdatePlanNode = {
  node: string;
  reboot: 0 | 1;
  guests: UpdatePlanGuest[];
  packages: UpdatePlanPackage[];
};

export type UpdatePlanPackage = {
  name: string;
  old: string;
  new: string;
};

export type UpdateProgress = {
  id?: string;
  kind?: string;
  state: string;
  ended: 0 | 1;
  leader?: string;
  start?: number;
  summary: string;
  'summary-coded'?: CodedMessage;
  nodes?: UpdateProgressNode[];
  notes?: string[];
  'notes-coded'?: CodedMessage[];
};

export type UpdateProgressNode = {
  node: string;
  step: string;
  since: number;
  packages: number;
  reboot: 0 | 1;
  'waiting-for': string;
  'waiting-for-coded'?: CodedMessage;
};

export type UrlMetadata = {
  filename?: string;
  size?: number;
  mimetype?: string;
};

export type UserDetails = {
  enable: 0 | 1;
  expire: number;
  firstname?: string;
  lastname?: string;
  email?: string;
  comment?: string;
  keys?: string;
  groups: string[];
  tokens: { [key: string]: TokenSettings };
};

export type UserFactors = {
  userid: string;
  entries: FactorRow[];
  'tfa-locked-until'?: number;
};

export type UserRow = {
  userid: string;
  enable: 0 | 1;
  expire: number;
  firstname?: string;
  lastname?: string;
  email?: string;
  comment?: string;
  keys?: string;
  'realm-type': string;
  groups?: string;
  tokens?: TokenRow[];
};

export type ValidationResult = {
  check: 'network' | 'guest-network' | 'same-storage' | 'shared-write' | 'image-lock' | 'flush' | 'kvm' | 'start' | 'migration' | 'backup' | 'failover';
  subject: string;
  nodes: string[];
  outcome: 'passed' | 'failed' | 'not-tested';
  detail: string;
  'detail-coded'?: CodedMessage;
  remedy: string;
  'remedy-coded'?: CodedMessage;
};

export type ValidationStatus = {
  time?: number;
  seconds: number;
  nodes: string[];
  results: ValidationResult[];
  hardware: NodeHardware[];
  note?: string;
  'note-coded'?: CodedMessage;
  declared: { [key: string]: string };
  running?: string;
  leftovers: number[];
};

export type Verified = {
  'reverse-pairing': 0 | 1;
  warnings?: string[];
  'warnings-coded'?: CodedMessage[];
};

export type VmMigrationTargets = {
  running: 0 | 1;
  allowed_nodes: string[];
  not_allowed_nodes: { [key: string]: MigrationReasons };
  unknown_nodes?: { [key: string]: MigrationReasons };
  local_disks: LocalDrive[];
  local_resources: string[];
  'mapped-resources': string[];
  'mapped-resource-info': { [key: string]: string };
  'has-dbus-vmstate': 0 | 1;
};

export type VmStatusAnswer = {
  vmid: number;
  name: string;
  status: string;
  cpus: number;
  maxmem: number;
  maxdisk: number;
  disk: number;
  uptime: number;
  cpu: number;
  mem: number;
  netin: number;
  netout: number;
  diskread: number;
  diskwrite: number;
  'status-reason'?: string;
  'status-reason-coded'?: CodedMessage;
  held?: number;
  qmpstatus?: string;
  pid?: number;
  lock?: string;
  tags?: string;
  template?: 0 | 1;
  misplaced?: string;
  'misplaced-coded'?: CodedMessage;
  ha?: HaManagement;
  agent?: 0 | 1;
} & { [key: string]: number };

export type VzdumpDefaults = {
  mode: string;
  compress: string;
  'notes-template': string;
  'prune-backups'?: string;
  storage?: string;
  remove: 0 | 1;
  bwlimit?: number;
};

export type WakeOnLanState = {
  configured: 0 | 1;
};

export type ZfsPoolUsage = {
  name: string;
  size: number;
  alloc: number;
  free: number;
  frag: number;
  dedup: string;
  health: string;
};

/** The `data` of each method that declares its type. */
export type Answers = {
  'GET /access/acl': AclRow[];
  'GET /access/domains': RealmRow[];
  'GET /access/domains/{realm}': RealmSettings;
  'GET /access/groups': GroupRow[];
  'GET /access/groups/{groupid}': GroupDetails;
  'POST /access/openid/auth-url': string;
  'POST /access/openid/login': LoginAnswer;
  'GET /access/permissions': { [key: string]: { [key: string]: number } };
  'GET /access/roles': RoleRow[];
  'GET /access/roles/{roleid}': { [key: string]: number };
  'GET /access/tfa': UserFactors[];
  'GET /access/tfa/{userid}': FactorRow[];
  'POST /access/tfa/{userid}': AddedFactor;
  'GET /access/tfa/{userid}/{id}': FactorRow;
  'POST /access/ticket': LoginAnswer;
  'GET /access/users': UserRow[];
  'GET /access/users/{userid}': UserDetails;
  'GET /access/users/{userid}/tfa': FactorTypes;
  'GET /access/users/{userid}/token': TokenRow[];
  'GET /access/users/{userid}/token/{tokenid}': TokenSettings;
  'POST /access/users/{userid}/token/{tokenid}': CreatedToken;
  'PUT /access/users/{userid}/token/{tokenid}': ChangedToken;
  'GET /cluster/acme/account': AcmeAccountName[];
  'GET /cluster/acme/account/{name}': AcmeAccountRow;
  'GET /cluster/acme/challenge-schema': AcmeChallengeType[];
  'GET /cluster/acme/directories': AcmeDirectory[];
  'GET /cluster/acme/meta': AcmeMetadata;
  'GET /cluster/acme/plugins': AcmePluginRow[];
  'GET /cluster/acme/plugins/{id}': AcmePluginRow;
  'GET /cluster/acme/tos': string;
  'GET /cluster/backup': BackupJobRow[];
  'GET /cluster/backup-info/not-backed-up': UncoveredGuest[];
  'GET /cluster/backup/{id}': BackupJobRow;
  'GET /cluster/backup/{id}/included_volumes': BackupJobContents;
  'GET /cluster/ceph/flags': CephFlag[];
  'GET /cluster/ceph/health': CephProblem[];
  'GET /cluster/ceph/status': { [key: string]: unknown };
  'GET /cluster/ceph/stretch': StretchStatus;
  'POST /cluster/ceph/stretch/tiebreaker': TiebreakerCommand | string;
  'GET /cluster/config/nodes': CorosyncNodeRow[];
  'GET /cluster/config/qdevice': { [key: string]: string };
  'POST /cluster/config/qdevice': string | QDeviceStep;
  'GET /cluster/firewall/aliases': FirewallAlias[];
  'GET /cluster/firewall/aliases/{name}': FirewallAlias;
  'POST /cluster/firewall/enforce': FirewallEnforcement;
  'GET /cluster/firewall/groups': FirewallGroup[];
  'GET /cluster/firewall/groups/{group}': FirewallRule[];
  'GET /cluster/firewall/groups/{group}/{pos}': SingleFirewallRule;
  'GET /cluster/firewall/ipset': FirewallIpSet[];
  'GET /cluster/firewall/ipset/{name}': FirewallIpSetEntry[];
  'GET /cluster/firewall/ipset/{name}/{cidr}': FirewallIpSetEntry;
  'GET /cluster/firewall/macros': FirewallMacro[];
  'GET /cluster/firewall/options': { [key: string]: OptionValue };
  'GET /cluster/firewall/refs': FirewallReference[];
  'GET /cluster/firewall/rules': FirewallRule[];
  'GET /cluster/firewall/rules/{pos}': SingleFirewallRule;
  'GET /cluster/firewall/status': ClusterFirewallStatus;
  'GET /cluster/ha/groups': HaGroupRow[];
  'GET /cluster/ha/groups/{group}': HaGroupRow;
  'GET /cluster/ha/ledger': LedgerRow[];
  'GET /cluster/ha/quorate/capacity': CapacityReport;
  'GET /cluster/ha/quorate/components': ComponentRow[];
  'GET /cluster/ha/quorate/default': HaDefaultListing;
  'GET /cluster/ha/quorate/fence': FenceDeviceRow[];
  'PUT /cluster/ha/quorate/fence-options': FenceSettings;
  'POST /cluster/ha/quorate/fence/{device}/test': FenceSwitchReading[];
  'GET /cluster/ha/quorate/fencing': FenceSwitchRow[];
  'POST /cluster/ha/quorate/fencing/{node}/confirm': FenceConfirmation;
  'POST /cluster/ha/quorate/fencing/{node}/cycle': PowerResult;
  'POST /cluster/ha/quorate/fencing/{node}/drill': PowerResult;
  'POST /cluster/ha/quorate/fencing/{node}/off': PowerResult;
  'POST /cluster/ha/quorate/fencing/{node}/on': PowerResult;
  'GET /cluster/ha/quorate/fencing/{node}/status': FenceSwitchReading[];
  'POST /cluster/ha/quorate/fencing/{node}/test': FenceSwitchReading[];
  'GET /cluster/ha/quorate/forecast': ForecastData[];
  'GET /cluster/ha/quorate/impairments': ImpairmentOverview;
  'GET /cluster/ha/quorate/impairments/options': ImpairmentOptionList;
  'PUT /cluster/ha/quorate/impairments/options': ImpairmentOptionList;
  'GET /cluster/ha/quorate/node-maintenance/{node}': MaintenancePreview;
  'POST /cluster/ha/quorate/node-maintenance/{node}': MaintenanceResult;
  'GET /cluster/ha/quorate/order': StartOrderRow[];
  'GET /cluster/ha/quorate/probes': HaProbeConfig[];
  'GET /cluster/ha/quorate/probes/{sid}': HaProbeConfig;
  'GET /cluster/ha/quorate/sites': HaSiteRow[];
  'GET /cluster/ha/quorate/why/{sid}': PlacementReport;
  'GET /cluster/ha/resources': HaResourceRow[];
  'GET /cluster/ha/resources/{sid}': HaResourceRow;
  'POST /cluster/ha/resources/{sid}/migrate': HaMoveResult;
  'POST /cluster/ha/resources/{sid}/relocate': HaMoveResult;
  'GET /cluster/ha/rules': HaRuleRow[];
  'GET /cluster/ha/rules/{rule}': HaRuleRow;
  'GET /cluster/ha/status/current': (HaLine | HaQuorumRow | HaDaemonRow | HaArmingRow | HaServiceRow | HaDownRow | HaOrderRow | HaProbeRow | HaFenceDeviceRow | HaNoticeRow)[];
  'GET /cluster/jobs/realm-sync': RealmSyncJob[];
  'GET /cluster/jobs/realm-sync/{id}': RealmSyncJob;
  'GET /cluster/jobs/schedule-analyze': ScheduledTime[];
  'GET /cluster/log': ClusterLogRow[];
  'GET /cluster/mapping/dir': ResourceMapping[];
  'GET /cluster/mapping/dir/{id}': ResourceMapping;
  'GET /cluster/mapping/pci': ResourceMapping[];
  'GET /cluster/mapping/pci/{id}': ResourceMapping;
  'GET /cluster/mapping/usb': ResourceMapping[];
  'GET /cluster/mapping/usb/{id}': ResourceMapping;
  'GET /cluster/metrics/server': MetricServerRow[];
  'GET /cluster/metrics/server/{id}': MetricServerRow;
  'GET /cluster/nextid': string;
  'GET /cluster/notifications/endpoints/gotify': NotificationEntry[];
  'GET /cluster/notifications/endpoints/gotify/{name}': NotificationEntry;
  'GET /cluster/notifications/endpoints/sendmail': NotificationEntry[];
  'GET /cluster/notifications/endpoints/sendmail/{name}': NotificationEntry;
  'GET /cluster/notifications/endpoints/smtp': NotificationEntry[];
  'GET /cluster/notifications/endpoints/smtp/{name}': NotificationEntry;
  'GET /cluster/notifications/endpoints/webhook': NotificationEntry[];
  'GET /cluster/notifications/endpoints/webhook/{name}': NotificationEntry;
  'GET /cluster/notifications/matcher-field-values': MatcherFieldValue[];
  'GET /cluster/notifications/matcher-fields': MatcherField[];
  'GET /cluster/notifications/matchers': NotificationEntry[];
  'GET /cluster/notifications/matchers/{name}': NotificationEntry;
  'GET /cluster/notifications/targets': NotificationTarget[];
  'GET /cluster/options': { [key: string]: OptionValue };
  'GET /cluster/protection': GuestProtection[];
  'GET /cluster/quorate/backups': BackupResultsAnswer;
  'GET /cluster/quorate/changes': ClusterChange;
  'GET /cluster/quorate/health': HealthAnswer;
  'GET /cluster/quorate/incidents': IncidentReport[];
  'GET /cluster/quorate/incidents/{number}': IncidentReport;
  'POST /cluster/quorate/join-token': IssuedJoinToken;
  'GET /cluster/quorate/links': LinkEnd[];
  'GET /cluster/quorate/notices': FileNoticeRow[];
  'GET /cluster/quorate/update': UpdateProgress;
  'POST /cluster/quorate/update': UpdateProgress;
  'POST /cluster/quorate/update/abort': UpdateProgress;
  'POST /cluster/quorate/update/pause': UpdateProgress;
  'GET /cluster/quorate/update/plan': UpdatePlan;
  'POST /cluster/quorate/update/reboot': UpdateProgress;
  'POST /cluster/quorate/update/resume': UpdateProgress;
  'GET /cluster/recovery-plans': PlanStatus[];
  'GET /cluster/recovery-plans/{plan}': PlanStatus;
  'GET /cluster/recovery-plans/{plan}/points': RecoveryPoints;
  'GET /cluster/remote-guests': ClaimStatus[];
  'POST /cluster/remote-guests/abandon': AffectedClaims;
  'POST /cluster/remote-guests/start': AffectedClaims;
  'POST /cluster/remote-peer/claims': ClaimAnswer;
  'GET /cluster/remote-peer/greeting': Greeting;
  'POST /cluster/remote-peer/migrations': PreparedMigration;
  'POST /cluster/remote-peer/pair': string;
  'PUT /cluster/remote-peer/recovery-plans/{plan}': Receipt;
  'POST /cluster/remote-peer/recovery-plans/{plan}/results': Results;
  'POST /cluster/remote-peer/recovery-plans/{plan}/verify': Verified;
  'GET /cluster/remote-peer/syncs/{identity}': NewestPoint;
  'POST /cluster/remote-peer/syncs/{identity}': SyncTicket;
  'GET /cluster/remote-replicas': ReplicaRow[];
  'GET /cluster/remote-replicas/{vmid}/points': ReplicaPointRow[];
  'GET /cluster/remote-replication': RemoteJobRow[];
  'POST /cluster/remote-replication': RemoteJobRow;
  'GET /cluster/remote-replication/jobs/{job}': RemoteJobRow;
  'GET /cluster/remote-replication/status': RemoteSyncRow[];
  'GET /cluster/remote-status': RemoteStatus[];
  'GET /cluster/remotes': RemoteRow[];
  'POST /cluster/remotes': Greeting;
  'GET /cluster/remotes/{remote}': RemoteRow;
  'POST /cluster/remotes/{remote}/token': IssuedRemoteToken;
  'GET /cluster/replication': ReplicationJobRow[];
  'GET /cluster/replication/{id}': ReplicationJobRow;
  'GET /cluster/resources': (ReportedGuest | ReportedNode | ReportedStorage | ReportedPool)[];
  'GET /cluster/status': ClusterStatusRow[];
  'GET /cluster/tasks': TaskSummary[];
  'GET /cluster/template-mirrors': TemplateMirrorRow[];
  'GET /cluster/validation': ValidationStatus;
  'GET /nodes': ReportedNode[];
  'GET /nodes/{node}/aplinfo': OfferedTemplate[];
  'GET /nodes/{node}/apt/repositories': AptRepositories;
  'GET /nodes/{node}/apt/update': AptPackage[];
  'GET /nodes/{node}/apt/versions': AptPackage[];
  'GET /nodes/{node}/capabilities/qemu/cpu': CpuModelRow[];
  'GET /nodes/{node}/capabilities/qemu/machines': MachineTypeRow[];
  'GET /nodes/{node}/ceph/cfg/raw': string;
  'GET /nodes/{node}/ceph/cmd-safety': CephSafety;
  'GET /nodes/{node}/ceph/fs': CephFileSystem[];
  'GET /nodes/{node}/ceph/mds': CephDaemon[];
  'GET /nodes/{node}/ceph/mgr': CephDaemon[];
  'GET /nodes/{node}/ceph/mon': CephDaemon[];
  'GET /nodes/{node}/ceph/osd': OsdTree;
  'GET /nodes/{node}/ceph/osd/{osdid}/metadata': OsdDetails;
  'GET /nodes/{node}/ceph/pool': CephPool[];
  'GET /nodes/{node}/ceph/pool/{name}/status': CephPoolSettings;
  'GET /nodes/{node}/ceph/rules': CrushRule[];
  'GET /nodes/{node}/ceph/status': { [key: string]: unknown };
  'POST /nodes/{node}/certificates/custom': CertificateRow;
  'GET /nodes/{node}/certificates/info': CertificateRow[];
  'GET /nodes/{node}/config': { [key: string]: OptionValue };
  'GET /nodes/{node}/disks/directory': DirectoryMount[];
  'GET /nodes/{node}/disks/list': PhysicalDisk[];
  'GET /nodes/{node}/disks/lvm': LvmTree;
  'GET /nodes/{node}/disks/lvmthin': ThinPoolUsage[];
  'GET /nodes/{node}/disks/smart': SmartData;
  'GET /nodes/{node}/disks/zfs': ZfsPoolUsage[];
  'GET /nodes/{node}/dns': DnsSettings;
  'GET /nodes/{node}/firewall/compile': CompiledFirewall;
  'GET /nodes/{node}/firewall/localnet': FirewallNetworks;
  'GET /nodes/{node}/firewall/log': TaskLogLine[];
  'GET /nodes/{node}/firewall/options': { [key: string]: OptionValue };
  'GET /nodes/{node}/firewall/rules': FirewallRule[];
  'GET /nodes/{node}/firewall/rules/{pos}': SingleFirewallRule;
  'GET /nodes/{node}/firewall/simulate': FirewallSimulation;
  'GET /nodes/{node}/firewall/status': NodeFirewallStatus;
  'GET /nodes/{node}/hardware/pci': (HostPciDevice | HostPciAddress)[];
  'GET /nodes/{node}/hardware/pci/{pci-id-or-mapping}/mdev': MediatedType[];
  'GET /nodes/{node}/hardware/usb': HostUsbDevice[];
  'GET /nodes/{node}/hosts': HostsContent;
  'GET /nodes/{node}/journal': string[];
  'GET /nodes/{node}/lxc': ContainerRow[];
  'GET /nodes/{node}/lxc/{vmid}/config': { [key: string]: OptionValue };
  'GET /nodes/{node}/lxc/{vmid}/feature': FeatureSupport;
  'GET /nodes/{node}/lxc/{vmid}/firewall/aliases': FirewallAlias[];
  'GET /nodes/{node}/lxc/{vmid}/firewall/aliases/{name}': FirewallAlias;
  'GET /nodes/{node}/lxc/{vmid}/firewall/ipset': FirewallIpSet[];
  'GET /nodes/{node}/lxc/{vmid}/firewall/ipset/{name}': FirewallIpSetEntry[];
  'GET /nodes/{node}/lxc/{vmid}/firewall/ipset/{name}/{cidr}': FirewallIpSetEntry;
  'GET /nodes/{node}/lxc/{vmid}/firewall/log': TaskLogLine[];
  'GET /nodes/{node}/lxc/{vmid}/firewall/options': { [key: string]: OptionValue };
  'GET /nodes/{node}/lxc/{vmid}/firewall/refs': FirewallReference[];
  'GET /nodes/{node}/lxc/{vmid}/firewall/rules': FirewallRule[];
  'GET /nodes/{node}/lxc/{vmid}/firewall/rules/{pos}': SingleFirewallRule;
  'GET /nodes/{node}/lxc/{vmid}/firewall/status': GuestFirewallStatus;
  'GET /nodes/{node}/lxc/{vmid}/interfaces': ContainerLink[];
  'GET /nodes/{node}/lxc/{vmid}/migrate': MigrationTargets;
  'GET /nodes/{node}/lxc/{vmid}/pending': PendingOption[];
  'GET /nodes/{node}/lxc/{vmid}/quorate/attach': string[];
  'GET /nodes/{node}/lxc/{vmid}/quorate/df': MountUsage[];
  'GET /nodes/{node}/lxc/{vmid}/quorate/obstacles': ObstacleAnswer;
  'GET /nodes/{node}/lxc/{vmid}/rrddata': MetricRow[];
  'GET /nodes/{node}/lxc/{vmid}/snapshot': SnapshotRow[];
  'GET /nodes/{node}/lxc/{vmid}/snapshot/{snapname}/config': { [key: string]: OptionValue };
  'GET /nodes/{node}/lxc/{vmid}/start-check': ObstacleAnswer;
  'GET /nodes/{node}/lxc/{vmid}/status/current': ContainerStatusAnswer;
  'POST /nodes/{node}/lxc/{vmid}/termproxy': ConsoleOffer;
  'GET /nodes/{node}/netstat': GuestNicCounters[];
  'GET /nodes/{node}/network': HostInterface[];
  'GET /nodes/{node}/network/{iface}': HostInterface;
  'GET /nodes/{node}/qemu': StatusRow[];
  'POST /nodes/{node}/qemu/{vmid}/agent': AgentResult;
  'POST /nodes/{node}/qemu/{vmid}/agent/exec': AgentProcess;
  'GET /nodes/{node}/qemu/{vmid}/agent/exec-status': { [key: string]: OptionValue };
  'POST /nodes/{node}/qemu/{vmid}/agent/fsfreeze-freeze': AgentResult;
  'POST /nodes/{node}/qemu/{vmid}/agent/fsfreeze-status': AgentResult;
  'POST /nodes/{node}/qemu/{vmid}/agent/fsfreeze-thaw': AgentResult;
  'POST /nodes/{node}/qemu/{vmid}/agent/fstrim': AgentResult;
  'GET /nodes/{node}/qemu/{vmid}/agent/get-fsinfo': AgentResult;
  'GET /nodes/{node}/qemu/{vmid}/agent/get-host-name': AgentResult;
  'GET /nodes/{node}/qemu/{vmid}/agent/get-memory-block-info': AgentResult;
  'GET /nodes/{node}/qemu/{vmid}/agent/get-memory-blocks': AgentResult;
  'GET /nodes/{node}/qemu/{vmid}/agent/get-osinfo': AgentResult;
  'GET /nodes/{node}/qemu/{vmid}/agent/get-time': AgentResult;
  'GET /nodes/{node}/qemu/{vmid}/agent/get-timezone': AgentResult;
  'GET /nodes/{node}/qemu/{vmid}/agent/get-users': AgentResult;
  'GET /nodes/{node}/qemu/{vmid}/agent/get-vcpus': AgentResult;
  'GET /nodes/{node}/qemu/{vmid}/agent/info': AgentResult;
  'GET /nodes/{node}/qemu/{vmid}/agent/network-get-interfaces': AgentResult;
  'POST /nodes/{node}/qemu/{vmid}/agent/ping': AgentResult;
  'POST /nodes/{node}/qemu/{vmid}/agent/set-user-password': AgentResult;
  'POST /nodes/{node}/qemu/{vmid}/agent/shutdown': AgentResult;
  'POST /nodes/{node}/qemu/{vmid}/agent/suspend-disk': AgentResult;
  'POST /nodes/{node}/qemu/{vmid}/agent/suspend-hybrid': AgentResult;
  'POST /nodes/{node}/qemu/{vmid}/agent/suspend-ram': AgentResult;
  'GET /nodes/{node}/qemu/{vmid}/cloudinit': PendingOption[];
  'GET /nodes/{node}/qemu/{vmid}/config': { [key: string]: OptionValue };
  'GET /nodes/{node}/qemu/{vmid}/feature': FeatureSupport;
  'GET /nodes/{node}/qemu/{vmid}/firewall/aliases': FirewallAlias[];
  'GET /nodes/{node}/qemu/{vmid}/firewall/aliases/{name}': FirewallAlias;
  'GET /nodes/{node}/qemu/{vmid}/firewall/ipset': FirewallIpSet[];
  'GET /nodes/{node}/qemu/{vmid}/firewall/ipset/{name}': FirewallIpSetEntry[];
  'GET /nodes/{node}/qemu/{vmid}/firewall/ipset/{name}/{cidr}': FirewallIpSetEntry;
  'GET /nodes/{node}/qemu/{vmid}/firewall/log': TaskLogLine[];
  'GET /nodes/{node}/qemu/{vmid}/firewall/options': { [key: string]: OptionValue };
  'GET /nodes/{node}/qemu/{vmid}/firewall/refs': FirewallReference[];
  'GET /nodes/{node}/qemu/{vmid}/firewall/rules': FirewallRule[];
  'GET /nodes/{node}/qemu/{vmid}/firewall/rules/{pos}': SingleFirewallRule;
  'GET /nodes/{node}/qemu/{vmid}/firewall/status': GuestFirewallStatus;
  'GET /nodes/{node}/qemu/{vmid}/migrate': VmMigrationTargets;
  'GET /nodes/{node}/qemu/{vmid}/pending': PendingOption[];
  'GET /nodes/{node}/qemu/{vmid}/quorate/command': string[] | CheckedQemuCommand;
  'GET /nodes/{node}/qemu/{vmid}/quorate/live-restore': RestoreStatus;
  'GET /nodes/{node}/qemu/{vmid}/quorate/migration-forecast': MigrationEstimate;
  'GET /nodes/{node}/qemu/{vmid}/quorate/obstacles': UnmetRequirements;
  'GET /nodes/{node}/qemu/{vmid}/quorate/rrddata': MetricRow[];
  'GET /nodes/{node}/qemu/{vmid}/quorate/sockets': { [key: string]: string };
  'GET /nodes/{node}/qemu/{vmid}/quorate/volume': TargetVolume;
  'GET /nodes/{node}/qemu/{vmid}/rrddata': MetricRow[];
  'GET /nodes/{node}/qemu/{vmid}/snapshot': SnapshotRow[];
  'GET /nodes/{node}/qemu/{vmid}/snapshot/{snapname}/config': { [key: string]: OptionValue };
  'GET /nodes/{node}/qemu/{vmid}/start-check': ObstacleAnswer;
  'GET /nodes/{node}/qemu/{vmid}/status/current': VmStatusAnswer;
  'POST /nodes/{node}/qemu/{vmid}/termproxy': ConsoleOffer;
  'POST /nodes/{node}/qemu/{vmid}/vncproxy': ConsoleOffer;
  'GET /nodes/{node}/query-url-metadata': UrlMetadata;
  'GET /nodes/{node}/quorate/acme': AcmeStatus;
  'POST /nodes/{node}/quorate/certificate': string[];
  'GET /nodes/{node}/quorate/clock': ClockReport;
  'GET /nodes/{node}/quorate/clusterfs': ClusterFsReport;
  'GET /nodes/{node}/quorate/config-restore': RestoredFile[];
  'POST /nodes/{node}/quorate/config-save': SavedConfiguration;
  'GET /nodes/{node}/quorate/container-cpusets': ContainerCpus[];
  'GET /nodes/{node}/quorate/cpu-baseline': CommonCpuModel;
  'GET /nodes/{node}/quorate/history': FileChangeRow[];
  'GET /nodes/{node}/quorate/operations': NodeOperations;
  'POST /nodes/{node}/quorate/validate/probe': ProbeAnswer;
  'POST /nodes/{node}/quorate/watchdog-drill': ArmedWatchdog;
  'GET /nodes/{node}/remote-guests/witness': BootWitness;
  'DELETE /nodes/{node}/remote-peer/migrations/{identity}': EndedMigration;
  'POST /nodes/{node}/remote-peer/syncs/{identity}': SyncTicket;
  'GET /nodes/{node}/remote-replicas/{vmid}/bridges': string[];
  'POST /nodes/{node}/remote-replicas/{vmid}/check': Risks[];
  'POST /nodes/{node}/remote-replicas/{vmid}/result': ReplicaResult[];
  'GET /nodes/{node}/remote-replication/{vmid}/log': TaskLogLine[];
  'GET /nodes/{node}/remote-replication/{vmid}/point': Synced;
  'GET /nodes/{node}/replication': ReplicationStatusRow[];
  'GET /nodes/{node}/replication/{id}/log': TaskLogLine[];
  'GET /nodes/{node}/replication/{id}/status': ReplicationStatusRow;
  'GET /nodes/{node}/rrddata': MetricRow[];
  'GET /nodes/{node}/scan/cifs': ScannedShare[];
  'GET /nodes/{node}/scan/iscsi': ScannedTarget[];
  'GET /nodes/{node}/scan/lvm': ScannedGroup[];
  'GET /nodes/{node}/scan/lvmthin': ScannedThinPool[];
  'GET /nodes/{node}/scan/nfs': ScannedExport[];
  'GET /nodes/{node}/scan/zfs': ScannedDataset[];
  'GET /nodes/{node}/services': UnitStatus[];
  'GET /nodes/{node}/services/{service}/state': UnitStatus;
  'GET /nodes/{node}/status': HostDetails;
  'GET /nodes/{node}/storage': StorageStatusRow[];
  'GET /nodes/{node}/storage/{storage}/content': StorageVolume[];
  'GET /nodes/{node}/storage/{storage}/content/{volume}': StorageVolume;
  'GET /nodes/{node}/storage/{storage}/file-restore/list': FileRow[];
  'GET /nodes/{node}/storage/{storage}/import-metadata': ImportMetadata;
  'GET /nodes/{node}/storage/{storage}/prunebackups': PruneMark[];
  'GET /nodes/{node}/storage/{storage}/quorate/datastore': DatastoreStatus;
  'GET /nodes/{node}/storage/{storage}/rrddata': MetricRow[];
  'GET /nodes/{node}/storage/{storage}/status': StorageStatusRow;
  'GET /nodes/{node}/tasks': TaskSummary[];
  'GET /nodes/{node}/tasks/{upid}/log': TaskLogLine[];
  'GET /nodes/{node}/tasks/{upid}/status': TaskState;
  'POST /nodes/{node}/termproxy': ConsoleOffer;
  'GET /nodes/{node}/time': HostTime;
  'GET /nodes/{node}/version': ApiVersion;
  'GET /nodes/{node}/vzdump/defaults': VzdumpDefaults;
  'GET /nodes/{node}/vzdump/extractconfig': string;
  'GET /nodes/{node}/wakeonlan': WakeOnLanState;
  'GET /pools': ResourcePool[];
  'GET /pools/{poolid}': ResourcePool;
  'GET /storage': StorageConfigRow[];
  'POST /storage': ChangedStorage;
  'GET /storage/{storage}': StorageConfigRow;
  'PUT /storage/{storage}': ChangedStorage;
  'GET /storage/{storage}/quorate/key': KeyStatus;
  'POST /storage/{storage}/quorate/key': KeyStatus;
  'PUT /storage/{storage}/quorate/key': KeyStatus;
  'POST /storage/{storage}/quorate/key/export': ExportedKey;
  'GET /version': ApiVersion;
};
