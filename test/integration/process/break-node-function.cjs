'use strict';
// Tests load this file into the supervisor with `node --require` to inject a fault. After the JVM has been spawned,
// the Node function named in the environment variable BROKEN throws an error.
const childProcess = require('node:child_process');

const { spawn } = childProcess;
childProcess.spawn = (file, args, options) => {
  const [holder, name] = process.env.BROKEN.split('.');
  if (args.some((arg) => arg.endsWith('.QuorumPeerMain')))
    (globalThis[holder] ?? process.getBuiltinModule(holder))[name] = () => {
      throw new Error(`${name} is broken`);
    };
  return spawn(file, args, options);
};
