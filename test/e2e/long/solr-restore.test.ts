import { readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readExamples } from '../../support/applications/manual.ts';
import { takeBackup, useSite, useWriter } from '../../support/applications/scenarios.ts';
import { TLS_SETTINGS, writeCredentials } from '../../support/applications/security.ts';
import { startSolr } from '../../support/applications/solr.ts';
import { lacksPacketFilter } from '../../support/dead-nodes.ts';
import { getTestJavaHome } from '../../support/real-members.ts';

const LATER_COLLECTION = 'later';
const DELETED_COLLECTION = 'deleted';

const listLaterCores = (home: string) =>
  readdirSync(home).filter((name) => name.startsWith(`${LATER_COLLECTION}_`));

it.skipIf(lacksPacketFilter)(
  "after the manual's steps for a restore, Solr has every document of the restored collections, and accepts changes",
  async () => {
    const site = await useSite(TLS_SETTINGS);
    writeCredentials(site);
    await site.startMembers();
    const [variables] = readExamples('Solr', 'sh');
    const solr = await startSolr(site, { javaHome: getTestJavaHome(), variables });
    await solr.metadata.add('before-the-backup');
    const earlierWriter = useWriter(solr.data, 50);
    await earlierWriter.waitForProgress();
    await solr.createCollection(DELETED_COLLECTION);
    const restore = await takeBackup(site);
    await solr.administer(`DELETE&name=${DELETED_COLLECTION}`);
    await solr.metadata.add('after-the-backup');
    await solr.createCollection(LATER_COLLECTION);
    await earlierWriter.waitForProgress();

    // Steps 1 to 3.
    await earlierWriter.stop();
    await solr.waitUntilActive();
    await Promise.all(solr.nodes.map((node) => node.stop()));
    await restore();
    // Step 4.
    for (const { home } of solr.nodes) {
      expect(listLaterCores(home)).toHaveLength(1);
      for (const name of listLaterCores(home)) renameSync(join(home, name), join(site.directory, name));
    }
    // Step 5.
    await Promise.all(solr.nodes.map((node) => node.start()));
    await solr.administer(`DELETE&name=${DELETED_COLLECTION}`);
    expect(JSON.stringify(await solr.administer('LIST'))).not.toContain(DELETED_COLLECTION);
    await solr.waitUntilActive();
    // Step 6.
    expect(await solr.metadata.list()).toEqual(['before-the-backup']);
    await solr.metadata.add('after-the-backup');
    await solr.createCollection(LATER_COLLECTION);
    // Step 7.
    const laterWriter = useWriter(solr.data, 50);
    await laterWriter.waitForProgress();
    await laterWriter.stop();
    expect([await earlierWriter.findMissing(), await laterWriter.findMissing()]).toEqual([[], []]);

    // This is what the manual warns of: a running node deletes the index of a collection that the backup lacks.
    const countLaterCores = () => solr.nodes.map(({ home }) => listLaterCores(home).length);
    expect(countLaterCores()).toEqual([1, 1]);
    await restore();
    await expect.poll(countLaterCores).toEqual([0, 0]);
  },
);
