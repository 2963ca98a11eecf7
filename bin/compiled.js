'use strict';
const { createHash } = require('node:crypto');
const fs = require('node:fs');
const { Script } = require('node:vm');

const DIGEST_BYTES = 32;

/**
 * Loads a bundle with the V8 code cache from an earlier run, which shortens startup. Node's built-in compile cache is
 * not used: it is created before any function has run, so it lacks the compiled functions. The cache file is saved
 * when a command exits or, for the `start` command, when ZooKeeper first responds. The file is stored next to the
 * bundle, where only the owner of the program can write.
 */
module.exports = function loadBundle(filename, isStart) {
  const cachePath = `${filename}.${process.version}-${process.arch}.compiled`;
  const source = fs.readFileSync(filename, 'utf8');
  const script = new Script(`(function(module,exports,require){${source}\n})`, {
    filename,
    cachedData: readCache(cachePath, source),
  });
  if (script.cachedDataRejected !== false)
    process.once(isStart ? 'zk-entrypoint:started' : 'exit', () => writeCache(cachePath, source, script));
  const bundle = { exports: {} };
  script.runInThisContext()(bundle, bundle.exports, require);
  return bundle.exports;
};

/**
 * Returns the cached code, or undefined if the digest at the start of the cache file does not match the source and
 * the code. V8's own check is not enough: V8 compares only the length of the source, and it can crash on corrupt code
 * (nodejs/node#62781).
 */
function readCache(cachePath, source) {
  const content = tryOrUndefined(() => fs.readFileSync(cachePath));
  if (content === undefined) return undefined;
  const code = content.subarray(DIGEST_BYTES);
  return computeDigest(source, code).equals(content.subarray(0, DIGEST_BYTES)) ? code : undefined;
}

/** Writes the cache atomically. Errors are ignored, because the program only starts more slowly without it. */
function writeCache(cachePath, source, script) {
  const temporary = `${cachePath}.${process.pid}`;
  tryOrUndefined(() => {
    // Create the file before serializing the code, so that no time is spent on serializing if the directory is
    // read-only.
    fs.writeFileSync(temporary, '', { flag: 'wx', mode: 0o644 });
    const code = script.createCachedData();
    fs.appendFileSync(temporary, computeDigest(source, code));
    fs.appendFileSync(temporary, code);
    fs.renameSync(temporary, cachePath);
  });
  tryOrUndefined(() => fs.unlinkSync(temporary));
}

function computeDigest(source, code) {
  return createHash('sha256').update(source).update(code).digest();
}

function tryOrUndefined(action) {
  try {
    return action();
  } catch {
    return undefined;
  }
}
