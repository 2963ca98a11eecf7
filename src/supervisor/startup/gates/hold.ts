import { createFinding } from '../../../findings/finding.ts';
import { classifyVolumeData } from '../../../storage/data-files.ts';
import { parseCurrentEpoch } from '../../../storage/epochs.ts';
import { describeHeldData } from '../../../storage/held-data.ts';
import { listDataDir } from '../../../storage/io/list-data-files.ts';
import { HOLD_FILE, readHoldFile } from '../../../storage/io/marker-files.ts';
import { readEpochs } from '../../../storage/io/read-data-files.ts';
import { readStateData } from '../../../storage/io/read-state-file.ts';
import { escapeControlChars } from '../../../util/escape.ts';
import { type GateOutcome, PASS } from '../run-gates.ts';

const MAX_HOLD_REASON_LENGTH = 300;

/**
 * Makes the startup wait while the member is stopped for maintenance, that is, while the file that `zk-entrypoint hold`
 * creates is in the data directory.
 */
export function checkHold(dataDir: string): GateOutcome {
  const hold = readHoldFile(dataDir);
  if (hold === undefined) return PASS;
  const reasonSuffix =
    hold.reason === '' ? '' : ` (${escapeControlChars(hold.reason, MAX_HOLD_REASON_LENGTH)})`;
  // Do not change the word "held". Users keep older copies of kubectl-zk, whose restore command waits for that word in
  // the output of `zk-entrypoint live`.
  const message = `this member is held${reasonSuffix}: the pod keeps running, but ZooKeeper is not started`;
  const remedy = 'finish the maintenance, then run zk-entrypoint release';
  return {
    kind: 'wait',
    wait: {
      reason: 'held',
      kind: 'held',
      message,
      sinceMs: hold.sinceMs,
      remedy,
      isReady: false,
      ...describeVolume(dataDir),
      findings: [
        createFinding('ZK-VOLUME-050', { subject: `${dataDir}/${HOLD_FILE}`, problem: message, remedy }),
      ],
    },
  };
}

function describeVolume(dataDir: string) {
  const files = listDataDir(dataDir);
  const epoch = parseCurrentEpoch(readEpochs(files.path));
  return {
    hasData: classifyVolumeData({ data: files, log: files }, epoch) === 'served',
    data: describeHeldData(readStateData(dataDir), epoch),
  };
}
