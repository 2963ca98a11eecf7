import type { LocalMemberAddress } from '../local-ensemble/launch.ts';

/** A member of the source ensemble, with the id that the source image gives it. */
export interface SourceMember {
  readonly id: number;
  readonly address: LocalMemberAddress;
  /** All members with their ids, which start at 0 or 1. */
  readonly all: readonly { readonly id: number; readonly ports: LocalMemberAddress }[];
}

/** An image or chart to migrate from: its directory layout, its zoo.cfg and the variables of its manifest. */
export interface SourceImage {
  readonly name: string;
  readonly firstId: 0 | 1;
  /** The mount path of each volume. */
  readonly mounts: Readonly<Record<string, string>>;
  readonly dataDir: string;
  readonly dataLogDir: string;
  /** The mount path of zoo.cfg. Undefined if the image generates the file from variables. */
  readonly zooCfgPath?: string;
  /** Returns the lines of the zoo.cfg that the image generates or the chart mounts. */
  zooCfg(member: SourceMember): readonly string[];
  /** Returns the variables that the manifest sets, including those from a chart's startup script. */
  variables(member: SourceMember): Readonly<Record<string, string>>;
}

const TIMING_LINES = ['tickTime=500', 'initLimit=20', 'syncLimit=10'];
const formatAddress = ({ host, serverPort, electionPort }: LocalMemberAddress) =>
  `${host}:${serverPort}:${electionPort}`;
const formatServerLines = ({ all }: SourceMember, suffix: (ports: LocalMemberAddress) => string = () => '') =>
  all.map(({ id, ports }) => `server.${id}=${formatAddress(ports)}${suffix(ports)}`);
const formatClientPortLines = ({ address }: SourceMember) => [
  `clientPort=${address.clientPort}`,
  `clientPortAddress=${address.host}`,
];

function describeBitnamiImage(firstId: 0 | 1): SourceImage {
  const dataDir = '/bitnami/zookeeper/data';
  return {
    name: `Bitnami, ids from ${firstId}`,
    firstId,
    mounts: { volume: '/bitnami/zookeeper' },
    dataDir,
    dataLogDir: dataDir,
    zooCfg: (member) => [
      ...TIMING_LINES,
      `dataDir=${dataDir}`,
      `dataLogDir=${dataDir}`,
      ...formatClientPortLines(member),
      'maxClientCnxns=60',
      'autopurge.purgeInterval=0',
      '4lw.commands.whitelist=srvr, mntr, ruok',
      'maxSessionTimeout=40000',
      'admin.enableServer=false',
      ...formatServerLines(member),
    ],
    variables: (member) => ({
      ALLOW_ANONYMOUS_LOGIN: 'yes',
      ZOO_SERVER_ID: String(member.id),
      ZOO_SERVERS: member.all.map(({ id, ports }) => `${formatAddress(ports)}::${id}`).join(' '),
      ZOO_PORT_NUMBER: String(member.address.clientPort),
      ZOO_CFG_clientPortAddress: member.address.host,
      ZOO_TICK_TIME: '500',
      ZOO_INIT_LIMIT: '20',
      ZOO_SYNC_LIMIT: '10',
      ZOO_HEAP_SIZE: '128',
      ZOO_4LW_COMMANDS_WHITELIST: 'srvr, mntr, ruok',
    }),
  };
}

function describeDockerOfficialImage(firstId: 0 | 1): SourceImage {
  const suffix = ({ host, clientPort }: LocalMemberAddress) => `;${host}:${clientPort}`;
  return {
    name: `docker-library, ids from ${firstId}`,
    firstId,
    mounts: { volume: '/data', logs: '/datalog' },
    dataDir: '/data',
    dataLogDir: '/datalog',
    zooCfg: (member) => [
      ...TIMING_LINES,
      'dataDir=/data',
      'dataLogDir=/datalog',
      'autopurge.snapRetainCount=3',
      'autopurge.purgeInterval=0',
      'maxClientCnxns=60',
      'standaloneEnabled=true',
      'admin.enableServer=false',
      '4lw.commands.whitelist=*',
      ...formatServerLines(member, suffix),
    ],
    variables: (member) => ({
      ZOO_MY_ID: String(member.id),
      ZOO_SERVERS: formatServerLines(member, suffix).join(' '),
      // Many manifests set ZOO_DATA_DIR to its default value. That must not move the transaction logs out of
      // /datalog.
      ...(firstId === 0 ? { ZOO_DATA_DIR: '/data' } : {}),
      ZOO_TICK_TIME: '500',
      ZOO_INIT_LIMIT: '20',
      ZOO_SYNC_LIMIT: '10',
      ZOO_ADMINSERVER_ENABLED: 'false',
      ZOO_4LW_COMMANDS_WHITELIST: '*',
      JVMFLAGS: '-Xmx128m',
    }),
  };
}

const confluent: SourceImage = {
  name: 'Confluent, ids from 1',
  firstId: 1,
  mounts: { volume: '/var/lib/zookeeper/data', logs: '/var/lib/zookeeper/log' },
  dataDir: '/var/lib/zookeeper/data',
  dataLogDir: '/var/lib/zookeeper/log',
  zooCfg: (member) => [
    ...TIMING_LINES,
    'dataDir=/var/lib/zookeeper/data',
    'dataLogDir=/var/lib/zookeeper/log',
    ...formatClientPortLines(member),
    'admin.enableServer=false',
    ...formatServerLines(member),
  ],
  variables: (member) => ({
    ZOOKEEPER_SERVER_ID: String(member.id),
    ZOOKEEPER_SERVERS: member.all.map(({ ports }) => formatAddress(ports)).join(';'),
    ZOOKEEPER_CLIENT_PORT: String(member.address.clientPort),
    ZOOKEEPER_CLIENT_PORT_ADDRESS: member.address.host,
    ZOOKEEPER_TICK_TIME: '500',
    ZOOKEEPER_INIT_LIMIT: '20',
    ZOOKEEPER_SYNC_LIMIT: '10',
    ZOOKEEPER_ADMIN_ENABLE_SERVER: 'false',
    KAFKA_HEAP_OPTS: '-Xmx128M -Xms128M',
  }),
};

/** A chart for the Docker Official Image. It mounts zoo.cfg, starts ids at 0, and has no transaction log volume. */
const cloudPirates: SourceImage = {
  name: 'CloudPirates, ids from 0',
  firstId: 0,
  mounts: { volume: '/data' },
  dataDir: '/data',
  dataLogDir: '/data',
  zooCfgPath: '/conf/zoo.cfg',
  zooCfg: (member) => [
    ...TIMING_LINES,
    'dataDir=/data',
    ...formatClientPortLines(member),
    'maxClientCnxns=60',
    '4lw.commands.whitelist=srvr',
    'autopurge.purgeInterval=24',
    'autopurge.snapRetainCount=3',
    'admin.enableServer=false',
    ...formatServerLines(member),
  ],
  // The chart's startup script sets the id.
  variables: (member) => ({ ZOO_MY_ID: String(member.id), JVMFLAGS: '-Xmx128m' }),
};

/** An operator for the Bitnami image. It mounts zoo.cfg, starts ids at 0, and has a separate transaction log volume. */
const kubeBlocks: SourceImage = {
  name: 'KubeBlocks, ids from 0',
  firstId: 0,
  mounts: { volume: '/bitnami/zookeeper/data', logs: '/bitnami/zookeeper/log' },
  dataDir: '/bitnami/zookeeper/data',
  dataLogDir: '/bitnami/zookeeper/log',
  zooCfgPath: '/opt/bitnami/zookeeper/conf/zoo.cfg',
  zooCfg: (member) => [
    ...TIMING_LINES,
    'dataDir=/bitnami/zookeeper/data',
    'dataLogDir=/bitnami/zookeeper/log',
    ...formatClientPortLines(member),
    'maxClientCnxns=500',
    '4lw.commands.whitelist=srvr, mntr, ruok, conf',
    'admin.enableServer=false',
    ...formatServerLines(member, () => ':participant'),
  ],
  variables: (member) => ({
    ZOO_SERVER_ID: String(member.id),
    ZOO_LOG4J_PROP: 'INFO,CONSOLE',
    JVMFLAGS: '-Xmx128m',
  }),
};

/** Every image and chart that docs/migration.md describes a migration from. */
export const SOURCE_IMAGES: readonly SourceImage[] = [
  describeBitnamiImage(1),
  describeBitnamiImage(0),
  describeDockerOfficialImage(1),
  describeDockerOfficialImage(0),
  confluent,
  cloudPirates,
  kubeBlocks,
];
