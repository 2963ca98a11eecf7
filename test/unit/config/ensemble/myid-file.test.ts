import { expect, it } from 'vitest';
import { checkMyidFile, type MyidFileContent } from '../../../../src/config/ensemble/myid-file.ts';

const checkMyid = (file: MyidFileContent, name?: string) =>
  checkMyidFile(file, { myid: 2, path: '/data/myid', ...(name === undefined ? {} : { name }) });

function expectFindingCodes(texts: readonly string[], codes: readonly string[]) {
  for (const text of texts)
    expect([text, checkMyid({ kind: 'text', text }).map(({ code }) => code)]).toEqual([text, codes]);
}

it('a myid file with the expected id is accepted', () =>
  expectFindingCodes(['2', '2\n', '2\r\n', '02\n'], []));

it('a myid file is accepted in every form that ZooKeeper reads and that has one meaning', () =>
  expectFindingCodes(
    ['2\n2\n2\n', '2\r\n2', '2\r', '+2\n', '2\n\n\n', '2\n 02 \n', '2\n# written by init\n'],
    [],
  ));

it('a myid file with malformed content is rejected', () =>
  expectFindingCodes(
    ['', '\n', ' 2', '2 ', '\n2\n', '2\n3\n', '2\n2\n 3', '2\r-2', '22\n2', 'abc', '-2', '2.0', '٢', '\0'],
    ['ZK-VOLUME-001'],
  ));

it('a myid file with the id of another member is rejected', () =>
  expectFindingCodes(['3\n', '1', '255'], ['ZK-VOLUME-001']));

it('a missing myid file is accepted, and a directory named myid is rejected', () => {
  expect(checkMyid({ kind: 'absent' })).toEqual([]);
  expect(checkMyid({ kind: 'unreadable', problem: 'is a directory' })).toMatchObject([
    { code: 'ZK-VOLUME-001' },
  ]);
});

it('if the myid file contains the pod ordinal instead of the expected id, the error suggests ZK_MYID_OFFSET=0', () => {
  const remedy = (name: string) => checkMyid({ kind: 'text', text: '1\n' }, name)[0]?.remedy;
  expect(remedy('zk-1')).toContain('ZK_MYID_OFFSET=0');
  expect(remedy('zk-2')).not.toContain('ZK_MYID_OFFSET');
});
