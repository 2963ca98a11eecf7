import { mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { makeDirectory, writeRenderedFile } from '../../../../src/platform/fs/write.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

const file = (path: string, overrides: object = {}) => ({
  path,
  mode: 0o640,
  content: 'a=b\n',
  onlyIfAbsent: false,
  ...overrides,
});

describe('writing a generated file', () => {
  it('the file gets the requested content and permissions regardless of the umask, and no temporary file remains', () => {
    const directory = createTempDirectory();
    const previousUmask = process.umask(0o077);
    onTestFinished(() => void process.umask(previousUmask));
    expect(writeRenderedFile(file(join(directory, 'zoo.cfg')))).toBe('written');
    expect(readFileSync(join(directory, 'zoo.cfg'), 'utf8')).toBe('a=b\n');
    expect(statSync(join(directory, 'zoo.cfg')).mode & 0o777).toBe(0o640);
    expect(readdirSync(directory)).toEqual(['zoo.cfg']);
  });

  it('an existing file with the same content is rewritten only if its permissions differ', () => {
    const path = join(createTempDirectory(), 'zoo.cfg');
    writeRenderedFile(file(path));
    expect(writeRenderedFile(file(path))).toBe('unchanged');
    expect(writeRenderedFile(file(path, { mode: 0o600 }))).toBe('written');
  });

  it('an existing file is not overwritten if the onlyIfAbsent option is set', () => {
    const path = join(createTempDirectory(), 'myid');
    writeFileSync(path, '7\n');
    expect(writeRenderedFile(file(path, { onlyIfAbsent: true }))).toBe('kept');
    expect(readFileSync(path, 'utf8')).toBe('7\n');
  });

  it('the write throws and leaves no temporary file if the path is a directory', () => {
    const directory = createTempDirectory();
    mkdirSync(join(directory, 'zoo.cfg'));
    expect(() => writeRenderedFile(file(join(directory, 'zoo.cfg')))).toThrow(/EISDIR/);
    expect(readdirSync(directory)).toEqual(['zoo.cfg']);
  });

  it('if the path is a symlink, the file that the symlink points to is not overwritten', () => {
    const directory = createTempDirectory();
    writeFileSync(join(directory, 'other'), 'untouched');
    symlinkSync(join(directory, 'other'), join(directory, 'zoo.cfg'));
    writeRenderedFile(file(join(directory, 'zoo.cfg')));
    expect(readFileSync(join(directory, 'other'), 'utf8')).toBe('untouched');
  });
});

describe('creating a directory', () => {
  it('missing parent directories are created too', () => {
    const path = join(createTempDirectory(), 'a/b/c');
    makeDirectory(path);
    expect(statSync(path).isDirectory()).toBe(true);
  });

  it.each<readonly [string, string, (directory: string) => string]>([
    ['in /proc', 'ENOENT', () => '/proc/zk-entrypoint/a/b'],
    ['below a file', 'ENOTDIR', (directory) => join(directory, 'file/a')],
  ])('the system error is thrown if the directory cannot be created (case: a path %s)', (_, code, pathIn) => {
    const directory = createTempDirectory();
    writeFileSync(join(directory, 'file'), '');
    expect(() => makeDirectory(pathIn(directory))).toThrow(expect.objectContaining({ code }));
  });
});
