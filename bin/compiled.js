'use strict';
const fs = require('node:fs');
const { Script } = require('node:vm');

/**
 * Loads a bundle with the code that V8 has compiled in an earlier run. Node's own cache is made before the first function runs, and has
 * none of them. This one is saved when a command ends or a server answers. It lies beside the program, where only its owner can write.
 */
module.exports = function load(filename, isStart) {
  const path = `${filename}.${process.version}-${process.arch}.compiled`;
  const source = fs.readFileSync(filename);
  const saved = ifPossible(() => fs.readFileSync(path));
  // V8 compares only the length of the source, so the file begins with all of it.
  const cachedData = saved?.subarray(0, source.length).equals(source)
    ? saved.subarray(source.length)
    : undefined;
  const script = new Script(`(function(module,exports,require){${source.toString('latin1')}\n})`, {
    filename,
    cachedData,
  });
  if (script.cachedDataRejected !== false)
    process.once(isStart ? 'zk-entrypoint:started' : 'exit', () => save(path, source, script));
  const bundle = { exports: {} };
  script.runInThisContext()(bundle, bundle.exports, require);
  return bundle.exports;
};

/** The file is whole or absent. Where it cannot be written, the program only starts more slowly. */
function save(path, source, script) {
  const temporary = `${path}.${process.pid}`;
  ifPossible(() => {
    fs.writeFileSync(temporary, source, { flag: 'wx', mode: 0o644 });
    fs.appendFileSync(temporary, script.createCachedData(), { flush: true });
    fs.renameSync(temporary, path);
  });
  ifPossible(() => fs.unlinkSync(temporary));
}

function ifPossible(act) {
  try {
    return act();
  } catch {
    return undefined;
  }
}
