import { carryOut, replaceLater } from '../../host/files/carry-out.ts';
import { answersSoon } from '../../host/volume/answers-soon.ts';
import { readMembership } from '../../host/volume/read-membership.ts';
import { type CommittedConfiguration, configurationInConf } from '../../membership/configuration.ts';
import { keptConfiguration, membershipFolder } from '../../render/zoo-cfg.ts';
import type { Settings } from '../../settings/table.ts';
import type { MemberNow } from '../../start/own-member.ts';
import type { Exchange } from '../../zookeeper/four-letter/exchange.ts';
import { pauseOrEnd } from '../beside.ts';
import { askOwnServer } from '../own-server.ts';

const LOOK_EVERY_MS = 30_000;
/** A server uses a new configuration a moment before it has written the file. */
const WRITES_WITHIN_MS = 2_000;

type OnVolume = Pick<Settings, 'dataDir' | 'clientPort' | 'clientAddress'>;

/**
 * Keeps on the volume by which configuration the server takes part. ZooKeeper writes each change there once; where it cannot,
 * as on a full disk, it logs the error and goes on with the change in memory alone (QuorumPeer.setQuorumVerifier). Started
 * again, that member would vote by the members of before, and could make a majority with those who have left. Lasts as
 * long as this life.
 */
export async function keepCommittedOnVolume(
  settings: OnVolume,
  { log, signal, refresh }: Pick<MemberNow, 'log' | 'signal' | 'refresh'>,
  ask = () => askOwnServer(settings, 'conf'),
  pause: typeof pauseOrEnd = pauseOrEnd,
): Promise<void> {
  const missing = async () => {
    const answer = await ask();
    return (await answersSoon(membershipFolder(settings.dataDir))) ? missingOn(settings, answer) : undefined;
  };
  for (let said = ''; !signal.aborted; await pause(LOOK_EVERY_MS, signal)) {
    if ((await missing()) === undefined) {
      await addClientPorts(settings);
      continue;
    }
    await pause(WRITES_WITHIN_MS, signal);
    const configuration = signal.aborted ? undefined : await missing();
    if (configuration === undefined) continue;
    const version = configuration.version.toString(16);
    let sentence = `the server has not written the committed configuration ${version}: it is written now`;
    try {
      carryOut({ directories: [], files: [keptConfiguration(settings, configuration)] });
      void refresh?.();
    } catch (error) {
      sentence = `the committed configuration ${version} is not on the volume: ${(error as Error).message}`;
    }
    if (sentence !== said) log.write('warn', sentence);
    said = sentence;
  }
}

/** The configuration that the server uses and the volume lacks; undefined if none is missing, or if the server does not answer. */
function missingOn(settings: OnVolume, answer: Exchange): CommittedConfiguration | undefined {
  const inServer = configurationInConf(answer);
  const { kind, configuration } = readMembership(settings);
  const isOlder = inServer !== undefined && (configuration?.version ?? 0n) < inServer.version;
  return kind !== 'strange' && isOlder ? inServer : undefined;
}

/** For earlier releases (linesWithClientPorts). ZooKeeper writes that file at each change and start, and reads it at a start. */
export async function addClientPorts(settings: OnVolume): Promise<void> {
  if (!(await answersSoon(membershipFolder(settings.dataDir)))) return;
  const { configuration } = readMembership(settings);
  if (configuration === undefined || configuration.hasClientPorts) return;
  const { path, content, mode } = keptConfiguration(settings, configuration, 'zoo.cfg.dynamic');
  // Without it this release starts all the same.
  await replaceLater(path, content, mode).catch(() => undefined);
}
