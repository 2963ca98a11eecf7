/**
 * Decides whether the server runs with the Java extension (the directory extension/ of the repository), which lets a
 * leader sync followers from its transaction log and serve without writing a snapshot first, slows down greedy
 * clients, and makes TLS connections cheap.
 */

import { createFinding, type Finding } from '../findings/finding.ts';
import { hasFeature } from '../zookeeper/features.ts';
import { formatZooKeeperVersion, isNewerReleaseLine, NEWEST_TESTED_VERSION } from '../zookeeper/version.ts';
import type { Machine } from './machine.ts';
import type { ZooCfgInput } from './render/entry.ts';
import type { ExtensionChoice, PlanInput } from './render/plan-input.ts';

/** The Java version that scripts/build-extension compiles for. */
const MIN_JAVA_VERSION = 17;
const CLASS_PATH_FLAG_PATTERN = /^(-cp|-classpath|--class-path|-Djava\.class\.path)(=|$)/;

/** The extension's metrics provider, which keeps the names of znodes out of `mntr`. */
export const NAMELESS_METRICS_PROVIDER = 'zkentrypoint.metrics.NamelessMetricsProvider';

/** Matches the line that the extension's main class prints before it starts ZooKeeper without the extension. */
export const EXTENSION_FAILURE_PATTERN = /^the zk-entrypoint extension was not loaded: (.*)\n/m;

/**
 * Returns the extension's jar, or the reason why it is not used. A standalone server has neither a leader nor
 * followers, so it runs only the part of the extension that handles client connections.
 */
export function chooseExtension(
  machine: Pick<Machine, 'findExtension'>,
  input: ZooCfgInput,
  javaVersion: number | undefined,
): Pick<PlanInput, 'extension' | 'standaloneExtensionJar'> {
  const { settings, ensemble } = input;
  if (ensemble === undefined) return {};
  if (ensemble.members.length > 1 || settings.membership !== 'static')
    return { extension: findUsableExtension(machine, input, javaVersion) };
  return { standaloneExtensionJar: findUsableExtension(machine, input, javaVersion)?.jar };
}

/** Returns the jar if the server runs the extension, or as a standalone server its part for clients. */
export function getExtensionJar(input: ZooCfgInput): string | undefined {
  return input.extension?.jar ?? input.standaloneExtensionJar;
}

/** Returns undefined if the installation is unknown. */
function findUsableExtension(
  machine: Pick<Machine, 'findExtension'>,
  { settings, distribution, flags = [] }: ZooCfgInput,
  javaVersion: number | undefined,
): ExtensionChoice | undefined {
  if (machine.findExtension === undefined || distribution?.assumed !== false) return undefined;
  if (!settings.extension) return {};
  const { version } = distribution;
  if (!hasFeature(version, 'fitsExtension') || isNewerReleaseLine(version, NEWEST_TESTED_VERSION))
    return { problem: `it was not tested with ZooKeeper ${formatZooKeeperVersion(version)}` };
  if (javaVersion !== undefined && javaVersion < MIN_JAVA_VERSION)
    return { problem: `it needs Java ${MIN_JAVA_VERSION} or later` };
  if (flags.some((flag) => CLASS_PATH_FLAG_PATTERN.test(flag)))
    return { problem: 'a JVM flag replaces the class path' };
  return machine.findExtension(distribution);
}

/** Creates the note that says why the extension is not active. */
export function createExtensionFinding(problem: string): Finding {
  return createFinding('ZK-DISTRIBUTION-012', {
    subject: 'ZK_EXTENSION',
    problem: `ZooKeeper runs without the extension, because ${problem}; with much data or many TLS clients, leader changes and restarts take longer`,
    remedy: 'use the zk-entrypoint image, or set ZK_EXTENSION=false to hide this note',
  });
}
