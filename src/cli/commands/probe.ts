import { writeSync } from 'node:fs';
import { DEFAULT_HEALTH_PORT } from '../../config/health-port.ts';
import { readLocalHealthPort } from '../../config/io/health-port-file.ts';
import { DEFAULT_DIRECTORIES } from '../../config/settings/data-directories.ts';
import { networkSettings, probeSettingDefinitions } from '../../config/settings/definitions/network.ts';
import { lookUpVariable, readSingleSetting } from '../../config/settings/read-setting.ts';
import type { SettingDefinition } from '../../config/settings/setting.ts';
import { explainNotServing, formatAliveNote } from '../../health/probes.ts';
import { tryOrUndefined } from '../../platform/errors.ts';
import { readTextWithReason } from '../../platform/fs/read.ts';
import { querySupervisor } from '../../quorum/io/supervisor-client.ts';
import { escapeControlChars } from '../../util/escape.ts';
import type { FileText } from '../../util/input.ts';
import { getLocalConnectAddress } from '../../util/loopback.ts';
import { evaluateRuok, interpretSrvrResult, isServerAlive } from '../../zookeeper/four-letter/responses.ts';
import { sendFourLetterCommand } from '../../zookeeper/io/four-letter-client.ts';

export type ProbeName = 'live' | 'ready';

const MAX_RESPONSE_BYTES = 1_024;

/**
 * Runs a liveness or readiness probe, prints one line, and returns exit code 0 or 1. It queries the supervisor, which knows whether
 * the server is starting or stopping, and falls back to querying ZooKeeper directly.
 */
export async function probe(name: ProbeName, timeoutMs = 3_000): Promise<number> {
  const { ok, message } = (await probeSupervisor(name, timeoutMs)) ?? (await probeZooKeeper(name, timeoutMs));
  // Write errors are ignored, because a closed pipe or a full disk says nothing about the health of the server.
  tryOrUndefined(() => writeSync(ok ? 1 : 2, `${escapeControlChars(message)}\n`));
  return ok ? 0 : 1;
}

interface ProbeResult {
  readonly ok: boolean;
  readonly message: string;
}

async function probeSupervisor(name: ProbeName, timeoutMs: number): Promise<ProbeResult | undefined> {
  const port = readLocalHealthPort({
    healthPort: readSetting(probeSettingDefinitions.healthPort, DEFAULT_HEALTH_PORT),
    confDir: process.env['ZK_CONF_DIR'] || DEFAULT_DIRECTORIES.ZK_CONF_DIR,
  });
  if (port === 0) return undefined;
  const host = getLocalConnectAddress(readSetting(probeSettingDefinitions.healthAddress, undefined));
  const response = await querySupervisor({
    host,
    port,
    path: name === 'live' ? '/livez' : '/readyz',
    timeoutMs,
  });
  // Only the HTTP status codes 200 and 503 are probe results. A supervisor of another version may send a
  // different code. In that case, return undefined so that the caller probes ZooKeeper directly.
  if (response.kind !== 'answer' || (response.status !== 200 && response.status !== 503)) return undefined;
  return { ok: response.status === 200, message: response.body.trim().replaceAll('\n', '; ') };
}

/**
 * Probes ZooKeeper directly. A readiness probe with ZK_READINESS=serving sends `srvr`. Every other probe
 * sends `ruok`.
 */
async function probeZooKeeper(name: ProbeName, timeoutMs: number): Promise<ProbeResult> {
  const requiresServing =
    name === 'ready' && readSetting(probeSettingDefinitions.readiness, 'ruok') === 'serving';
  const response = await sendFourLetterCommand({
    host: getLocalConnectAddress(readSetting(networkSettings.clientAddress, undefined)),
    port: readSetting(networkSettings.clientPort, 2181),
    command: requiresServing ? 'srvr' : 'ruok',
    timeoutMs,
    maxBytes: MAX_RESPONSE_BYTES,
  });
  if (requiresServing) {
    const srvr = interpretSrvrResult(response);
    const problem = explainNotServing(srvr);
    const mode = srvr.serving ? srvr.mode : '';
    return { ok: problem === undefined, message: problem ?? `ZooKeeper serves as ${mode}` };
  }
  const ruokResult = evaluateRuok(response);
  if (ruokResult.ok) return { ok: true, message: 'imok' };
  return {
    ok: isServerAlive(ruokResult),
    message: ruokResult.alive ? formatAliveNote(ruokResult) : ruokResult.message,
  };
}

/**
 * Reads one setting from the environment. An invalid value is replaced with the default, because a probe
 * should report the health of the server and not configuration errors.
 */
function readSetting<T>(definition: SettingDefinition<T>, defaultValue: T): T {
  const sources = { variables: process.env };
  const path = lookUpVariable(sources, `${definition.variable}_FILE`)?.text;
  const files = new Map<string, FileText>(path === undefined ? [] : [[path, readTextWithReason(path)]]);
  const { configured } = readSingleSetting(definition as SettingDefinition<unknown>, {
    ...sources,
    files,
  });
  return configured === undefined ? defaultValue : (configured.value as T);
}
