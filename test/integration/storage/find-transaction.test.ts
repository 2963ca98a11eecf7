import { expect, it } from 'vitest';
import { isLogged } from '../../../src/storage/io/find-transaction.ts';
import { listDataDir } from '../../../src/storage/io/list-data-files.ts';
import { buildTxns, encodeLog, makeTestZxid, writeVolume } from '../../support/data-files.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { getDataDirectories } from '../../support/stopped-member.ts';

it.each([0, 4_000_000])(
  'finds exactly the transactions that the logs have (padding: %i bytes)',
  (padding) => {
    const directories = getDataDirectories(createTempDirectory());
    writeVolume(directories, {
      'log.100000005': encodeLog([...buildTxns(1, 5, 3_000), ...buildTxns(1, 4_000, 6_000)], padding),
      'log.100002000': encodeLog(buildTxns(1, 8_192, 8_192), padding),
    });
    const listing = listDataDir(directories.dataLogDir);
    const findLogged = (counters: number[]) =>
      counters.filter((it) => isLogged(listing, makeTestZxid(1, it)));
    const logged = [5, 6, 1_234, 3_000, 4_000, 5_999, 6_000, 8_192];
    expect(findLogged(logged)).toEqual(logged);
    expect(findLogged([4, 3_001, 3_999, 6_001, 8_191, 8_193])).toEqual([]);
  },
);
