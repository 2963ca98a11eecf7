import type { RenderedFile } from '../../util/rendered-file.ts';
import { isKeySupportedBy } from '../../zookeeper/config-keys.ts';
import { hasFeature } from '../../zookeeper/features.ts';
import { usesNetty } from '../settings/tls.ts';
import { getUserValue } from './entry.ts';
import { buildDelimitedLogPattern } from './log-frames.ts';
import {
  adaptPattern,
  findOverride,
  type LogOverrides,
  ROOT_LOGGER,
  SECRET_LOGGERS,
} from './log-overrides.ts';
import { createTextFile, type PlanInput } from './plan-input.ts';
import { formatPropertyLine } from './properties.ts';

/** ZooKeeper's audit logger (ZOOKEEPER-1260). If auditing is enabled, its level is INFO whatever ZK_LOG_LEVEL is. */
const AUDIT_LOGGER = 'org.apache.zookeeper.audit';
const qualifyServerLoggers = (...names: string[]) =>
  names.map((name) => `org.apache.zookeeper.server.${name}`);
/** The logger of the class that accepts client connections. */
const CONNECTION_ACCEPT_LOGGER = 'org.apache.zookeeper.server.NIOServerCnxnFactory';
const X509_LOGGER = 'org.apache.zookeeper.server.auth.X509AuthenticationProvider';

/**
 * The loggers whose errors explain why the server exits. ZooKeeperCriticalThread logs the failure of a critical thread
 * (handleException). The two main classes log fatal errors and threads that died from an uncaught exception.
 *
 * These errors are also written to the file severe.log. The supervisor limits its size (supervisor/jvm/error-log.ts).
 */
const FATAL_ERROR_LOGGERS = qualifyServerLoggers(
  'ZooKeeperCriticalThread',
  'quorum.QuorumPeerMain',
  'ZooKeeperServerMain',
);

/**
 * The level and the loggers for severe.log, the file in which the server records serious errors. DataTree is included
 * because it reports a transaction log that does not match the loaded snapshot (since ZooKeeper 3.6).
 */
const DEFAULT_SEVERE_LOG_OPTIONS = {
  level: 'ERROR',
  names: [...FATAL_ERROR_LOGGERS, ...qualifyServerLoggers('DataTree'), CONNECTION_ACCEPT_LOGGER],
};

/**
 * The level and the loggers for severe.log while a member resyncs from the leader after its corrupt data was moved
 * aside. ZooKeeper logs a failed sync only as a warning, so warnings are recorded too. In normal operation they are
 * left out, because the same loggers warn at every leader change.
 */
const RESYNC_SEVERE_LOG_OPTIONS = {
  level: 'WARN',
  names: [...FATAL_ERROR_LOGGERS, ...qualifyServerLoggers('quorum.Learner', 'quorum.Observer')],
};

/** The loggers whose warnings say why the server cannot join its peers. They are written to quorum.log too. */
const QUORUM_LOGGERS = qualifyServerLoggers('quorum.QuorumCnxManager', 'quorum.Learner', 'quorum.Observer');

/**
 * Renders the configuration file for logback, log4j 1.x or reload4j, which sends the log to stdout.
 *
 * The server id is written into the log pattern as fixed text. ZooKeeper's own %X{myid} is unreliable: it is empty
 * until myid is read, some threads lose it, and logback does not pass it on to new threads.
 *
 * With `overrides`, even if they are empty, the file is for a running Logback to reload.
 */
export function renderLoggingConfig(input: PlanInput, overrides?: LogOverrides): RenderedFile {
  const { confDir } = input.settings;
  const options = resolveLoggingOptions(input, overrides);
  return input.distribution.logging === 'log4j'
    ? createTextFile(`${confDir}/log4j.properties`, [renderLog4j(options)])
    : createTextFile(`${confDir}/logback.xml`, [renderLogback(options)]);
}

type LoggingOptions = ReturnType<typeof resolveLoggingOptions>;

function resolveLoggingOptions(input: PlanInput, overrides: LogOverrides | undefined) {
  const { settings, ensemble, distribution } = input;
  const { logging, version } = distribution;
  const configured = logging === 'logback' && settings.logLevel === 'FATAL' ? 'ERROR' : settings.logLevel;
  const getLevel = (logger: string) => findOverride(overrides, logger) ?? configured;
  const level = getLevel(ROOT_LOGGER);
  const named = [...(overrides ?? [])].filter(([logger]) => logger !== ROOT_LOGGER);

  const isAuditEnabled =
    isKeySupportedBy(version, 'audit.enable') && /^true$/i.test(getUserValue('audit.enable', input) ?? '');
  const isJson = settings.logFormat === 'json';
  const severeLogPath = getSevereLogPath(settings);
  const severeLogOptions =
    input.isResyncing === true ? RESYNC_SEVERE_LOG_OPTIONS : DEFAULT_SEVERE_LOG_OPTIONS;
  const files = [
    { appender: 'SEVERE', path: severeLogPath, ...severeLogOptions },
    { appender: 'QUORUM', path: getQuorumLogPath(settings), level: 'WARN', names: QUORUM_LOGGERS },
  ].flatMap(({ path, ...file }) => (path === undefined ? [] : [{ path, ...file }]));
  // The entries for these files are logged even if the level would suppress them. Standard output is not affected,
  // because the console appender has its own threshold.
  const fileLoggers = files.flatMap((file) =>
    file.names.map((name) => [name, chooseLoggerLevel(getLevel(name), file.level)] as const),
  );
  return {
    level,
    isOverridden: Boolean(overrides?.size),
    reloadMarker: overrides && getReloadMarkerPath(settings),
    /** The lowest level that reaches standard output. */
    threshold: isAuditEnabled && ['WARN', 'ERROR', 'OFF'].includes(level) ? 'INFO' : level,
    isJson,
    pattern: isJson
      ? buildDelimitedLogPattern(logging)
      : `%d{ISO8601} [myid:${ensemble.myid}] - %-5p [%t:%C{1}@%L] - %m%n`,
    loggers: new Map([
      ...fileLoggers,
      // At INFO, the connection loggers write a line for every probe, which would flood the log. Older ZooKeeper
      // versions also log every accepted connection.
      ['org.apache.zookeeper.server.NIOServerCnxn', 'WARN'],
      ['org.apache.zookeeper.server.NettyServerCnxn', 'WARN'],
      // This logger would say that nothing is purged, because the supervisor purges instead of ZooKeeper.
      ...(input.isSupervised ? [['org.apache.zookeeper.server.DatadirCleanupManager', 'WARN'] as const] : []),
      // This logger writes a line for every TLS connection, which slows a member down when all clients reconnect.
      ...(level === 'INFO' && usesNetty(settings) ? [[X509_LOGGER, 'WARN'] as const] : []),
      ...(hasFeature(version, 'omitsConnectionLog') ? [] : [[CONNECTION_ACCEPT_LOGGER, 'WARN'] as const]),
      ...(isAuditEnabled ? [[AUDIT_LOGGER, 'INFO'] as const] : []),
      ...named.map((entry) => fileLoggers.find(([name]) => name === entry[0]) ?? entry),
      ...SECRET_LOGGERS.filter((name) => findOverride(overrides, name) === 'DEBUG').map(
        (name) => [name, 'INFO'] as const,
      ),
    ]),
    /** The files that the supervisor follows, each with its level and its loggers. */
    files,
  };
}

/** Returns the level for a logger that must log at `requiredLevel`. A more verbose `configuredLevel` is kept. */
function chooseLoggerLevel(configuredLevel: string, requiredLevel: string): string {
  return ['OFF', 'FATAL', 'ERROR'].includes(configuredLevel) ? requiredLevel : configuredLevel;
}

/**
 * Returns the path of the file in which the server logs fatal errors, or undefined if the path would need escaping in
 * the logging configuration.
 */
export function getSevereLogPath({ confDir }: Pick<PlanInput['settings'], 'confDir'>): string | undefined {
  const path = `${confDir}/severe.log`;
  return /^[\w/.,:=+@ -]+$/.test(path) ? path : undefined;
}

export function getQuorumLogPath(settings: Pick<PlanInput['settings'], 'confDir'>): string | undefined {
  return getSevereLogPath(settings) && `${settings.confDir}/quorum.log`;
}

export function getReloadMarkerPath({ confDir }: Pick<PlanInput['settings'], 'confDir'>): string {
  return `${confDir}/logback.reloaded`;
}

/** Explains why the levels of a server with these arguments cannot change while it runs. */
export function explainFixedLevels(input: PlanInput, javaArgs: readonly string[]): string | undefined {
  const alternative = 'set ZK_LOG_LEVEL (in the chart, logLevel), which needs a restart';
  if (input.distribution.logging !== 'logback')
    return `this ZooKeeper logs with Log4j 1, which cannot reload its configuration; ${alternative}`;
  if (getSevereLogPath(input.settings) === undefined)
    return `ZK_CONF_DIR has characters that logback.xml cannot contain; ${alternative}`;
  const flag = javaArgs.findLast((arg) => arg.startsWith('-Dlogback.configurationFile='));
  const { path } = renderLoggingConfig(input);
  if ([path, encodePath(path)].includes(flag?.replace(/^[^=]*=(file:)?/, '') ?? '')) return undefined;
  return 'this server has a logging configuration of your own (-Dlogback.configurationFile); change the level in that file, which Logback reloads if it has scan="true"';
}

export function encodePath(path: string): string {
  return path.split('/').map(encodeURIComponent).join('/');
}

function listAppenders(files: LoggingOptions['files'], logger: string): string[] {
  return files.filter(({ names }) => names.includes(logger)).map(({ appender }) => appender);
}

/** Renders log4j.properties, in the java.util.Properties format that log4j 1.x reads. */
function renderLog4j({ level, threshold, isJson, pattern, loggers, files }: LoggingOptions): string {
  const layoutKey = 'log4j.appender.CONSOLE.layout';
  const consoleLayoutLines = isJson
    ? `${layoutKey}=org.apache.log4j.EnhancedPatternLayout
log4j.appender.CONSOLE.encoding=UTF-8
${layoutKey}.ConversionPattern=${pattern}`
    : `${layoutKey}=org.apache.log4j.PatternLayout
${formatPropertyLine(`${layoutKey}.ConversionPattern`, pattern)}`;
  const loggerLines = [...loggers].map(([name, loggerLevel]) =>
    formatPropertyLine(`log4j.logger.${name}`, [loggerLevel, ...listAppenders(files, name)].join(', ')),
  );
  const fileAppenders = files.map((file) => {
    const key = `log4j.appender.${file.appender}`;
    return `${key}=org.apache.log4j.FileAppender
${key}.Threshold=${file.level}
${formatPropertyLine(`${key}.File`, file.path)}
${key}.layout=org.apache.log4j.PatternLayout
${key}.layout.ConversionPattern=%m%n`;
  });
  return `zookeeper.root.logger=${level}, CONSOLE
zookeeper.console.threshold=${threshold}
log4j.rootLogger=\${zookeeper.root.logger}
log4j.appender.CONSOLE=org.apache.log4j.ConsoleAppender
log4j.appender.CONSOLE.Threshold=\${zookeeper.console.threshold}
${[consoleLayoutLines, ...loggerLines, ...fileAppenders].join('\n')}`;
}

/** If the log's reader cannot keep up with DEBUG, lines are dropped, the lowest levels first. No server thread waits for it. */
const QUEUE_APPENDER = `  <appender name="QUEUE" class="ch.qos.logback.classic.AsyncAppender">
    <queueSize>2048</queueSize>
    <neverBlock>true</neverBlock>
    <appender-ref ref="CONSOLE"/>
  </appender>`;

/** Logback creates the file when it starts the appender, which it does only for one that a logger refers to. */
function renderReloadMarker(path: string): string {
  return `  <appender name="RELOADED" class="ch.qos.logback.core.FileAppender">
    <file>${path}</file>
    <encoder><pattern>%n</pattern></encoder>
  </appender>
  <logger name="zk-entrypoint-reload" level="OFF"><appender-ref ref="RELOADED"/></logger>`;
}

function renderLogback(options: LoggingOptions): string {
  const { level, threshold, pattern, loggers, files, isOverridden, reloadMarker } = options;
  const reloadLines = [isOverridden && QUEUE_APPENDER, reloadMarker && renderReloadMarker(reloadMarker)];
  const loggerLines = [...loggers].map(([name, loggerLevel]) => {
    const references = listAppenders(files, name).map((appender) => `<appender-ref ref="${appender}"/>`);
    const start = `  <logger name="${name}" level="${loggerLevel}"`;
    return references.length === 0 ? `${start}/>` : `${start}>${references.join('')}</logger>`;
  });
  const fileAppenders = files.map(
    (file) =>
      `  <appender name="${file.appender}" class="ch.qos.logback.core.FileAppender">
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>${file.level}</level>
    </filter>
    <file>${file.path}</file>
    <encoder>
      <pattern>%msg%n</pattern>
    </encoder>
  </appender>`,
  );
  return `<?xml version="1.0" encoding="UTF-8"?>
<configuration scan="true" scanPeriod="2 seconds">
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>${isOverridden ? 'TRACE' : threshold}</level>
    </filter>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>${isOverridden ? adaptPattern(pattern) : pattern}</pattern>
    </encoder>
  </appender>
${[...fileAppenders, ...loggerLines, ...reloadLines.filter(Boolean)].join('\n')}
  <root level="${level}">
    <appender-ref ref="${isOverridden ? 'QUEUE' : 'CONSOLE'}"/>
  </root>
</configuration>`;
}
