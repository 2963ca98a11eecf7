import { existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { describeErrno } from '../../../../src/platform/errors.ts';
import {
  listDirectory,
  readHeadAndTail,
  readText,
  readTextWithReason,
} from '../../../../src/platform/fs/read.ts';
import { writeTerminationLog } from '../../../../src/platform/logging/termination-log.ts';
import { createTempDirectory } from '../../../support/run-program.ts';
import {
  createSpecialFile,
  SPECIAL_FILE_ERRORS,
  type SpecialFileKind,
} from '../../../support/special-files.ts';

const allKinds = Object.keys(SPECIAL_FILE_ERRORS) as SpecialFileKind[];

describe('reading a file that the user provides', () => {
  it.each(allKinds)(
    'reading a path that is not an ordinary readable file fails immediately with a clear message (case: %s)',
    (thing) => {
      const path = join(createTempDirectory(), 'file');
      createSpecialFile(thing, path);
      let message = '';
      try {
        readText(path);
      } catch (error) {
        message = describeErrno(error);
      }
      expect(message).toMatch(SPECIAL_FILE_ERRORS[thing]);
    },
  );

  it.each([...allKinds, 'below a symlink loop'] as const)(
    'a file that cannot be read is distinguished from a file that does not exist (case: %s)',
    (thing) => {
      const path = join(createTempDirectory(), 'file');
      if (thing in SPECIAL_FILE_ERRORS) createSpecialFile(thing as SpecialFileKind, path);
      else symlinkSync('file', path);
      expect(readTextWithReason(thing in SPECIAL_FILE_ERRORS ? path : join(path, 'zoo.cfg'))).toMatchObject({
        ok: false,
        exists: true,
      });
      expect(readTextWithReason(`${path}.none`)).toEqual({ ok: false, problem: 'does not exist' });
    },
  );

  it('the first and last bytes of a 3 GiB file can be read', () => {
    const path = join(createTempDirectory(), 'file');
    createSpecialFile('huge', path);
    expect(readHeadAndTail(path, { head: 16, tail: 5 })).toEqual({
      bytes: 3 * 2 ** 30,
      head: new Uint8Array(16),
      tail: new Uint8Array(5),
    });
  });

  it('a file in /proc is read even though the kernel reports its size as 0', () => {
    expect(readText('/proc/self/status')).toContain('CapEff');
  });
});

describe('listing a directory', () => {
  it('the listing contains only the names that pass the filter', () => {
    const directory = createTempDirectory();
    for (const name of ['a', 'b', 'c']) writeFileSync(join(directory, name), '');
    expect(listDirectory(directory, (name) => name === 'b').map(({ name }) => name)).toEqual(['b']);
  });

  it('the listing of a missing directory is empty', () => {
    expect(listDirectory(join(createTempDirectory(), 'version-2'))).toEqual([]);
  });
});

describe('writing the Kubernetes termination log', () => {
  it('the new message replaces the previous content of the file', () => {
    const path = join(createTempDirectory(), 'a longer message from an earlier exit');
    writeFileSync(path, 'a longer message of an earlier end');
    expect(writeTerminationLog(path, 'why')).toBeUndefined();
    expect(readFileSync(path, 'utf8')).toBe('why');
  });

  it('if the termination log file does not exist, it is not created and no error is reported', () => {
    const path = join(createTempDirectory(), 'log');
    expect(writeTerminationLog(path, 'why')).toBeUndefined();
    expect(existsSync(path)).toBe(false);
  });

  it('the message is not written if the path of the termination log is a symlink', () => {
    const directory = createTempDirectory();
    writeFileSync(join(directory, 'passwd'), 'root');
    symlinkSync('passwd', join(directory, 'log'));
    expect(writeTerminationLog(join(directory, 'log'), 'why')).toMatch(/link/);
    expect(readFileSync(join(directory, 'passwd'), 'utf8')).toBe('root');
  });

  it.each(['pipe', 'directory'] as const)(
    'the write fails without blocking if the path is not a regular file (case: a %s)',
    (thing) => {
      const path = join(createTempDirectory(), 'log');
      createSpecialFile(thing, path);
      expect(writeTerminationLog(path, 'why')).toMatch(/./);
    },
  );
});
