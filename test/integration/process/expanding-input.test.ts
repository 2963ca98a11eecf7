import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createStoppedMember } from '../../support/stopped-member.ts';

describe('input that expands', () => {
  it('endless zeros after a snapshot header are rejected', async () => {
    const member = await createStoppedMember({});
    const { stderr } = await member.shell(
      '{ printf ZKSN; head -c 50M /dev/zero; } | gzip -1 >bomb; head -c -100 bomb | $ZK backup --verify -',
    );
    // Reading to the end would report the truncated gzip file instead.
    expect(stderr).toContain('the snapshot is incomplete or corrupt');
  });

  it('SIGTERM deletes the unpacked data', async () => {
    const member = await createStoppedMember({});
    const { stdout } = await member.shell(`
      mkdir scratch; mkfifo input
      TMPDIR=scratch $ZK backup --verify - <input &
      exec 3>input; { printf ZKSN; head -c 2000 /dev/zero; } >&3
      until [ -e scratch/*/snapshot.0 ]; do sleep 0.1; done
      kill $!; wait $!; echo $?`);
    expect([stdout, readdirSync(join(member.directory, 'scratch'))]).toEqual(['143', []]);
  });
});
