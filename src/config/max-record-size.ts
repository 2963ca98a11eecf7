import { isKeySupportedBy } from '../zookeeper/config-keys.ts';
import { hasFeature } from '../zookeeper/features.ts';
import { getExtensionJar } from './extension.ts';
import { getUserValue } from './render/entry.ts';
import type { PlanInput } from './render/plan-input.ts';

/** The default of jute.maxbuffer, and the lowest value that ZooKeeper uses for jute.maxbuffer.extrasize. */
const DEFAULT_MAX_BUFFER_BYTES = 0xfffff;
const MIN_EXTRA_BYTES = 1_024;
const MAX_BUFFER_FLAG = '-Djute.maxbuffer=';

/** Returns the size of the largest znode or transaction that the server can read (BinaryInputArchive.checkLength). */
export function getMaxRecordBytes(input: PlanInput): number {
  const flag = input.flags?.findLast((argument) => argument.startsWith(MAX_BUFFER_FLAG));
  const maxBufferBytes = Number(flag?.slice(MAX_BUFFER_FLAG.length)) || DEFAULT_MAX_BUFFER_BYTES;
  const defaultExtraBytes = hasFeature(input.distribution.version, 'digestsInFiles') ? maxBufferBytes : 0;
  const extraBytes = Number(getUserValue('jute.maxbuffer.extrasize', input) ?? defaultExtraBytes);
  return maxBufferBytes + Math.max(MIN_EXTRA_BYTES, extraBytes);
}

/** Checks whether the server closes a session with one transaction that lists all its ephemeral paths, however many. */
export function mayWriteOversizedClose(input: PlanInput): boolean {
  const key = 'closeSessionTxn.enabled';
  const listsPaths =
    isKeySupportedBy(input.distribution.version, key) && !/^false$/i.test(getUserValue(key, input) ?? '');
  return listsPaths && getExtensionJar(input) === undefined;
}
