'use strict';
// Tests load this file with `node --require` to simulate a signal that arrives very early. When the launcher starts
// to load the bundle, the process sends itself the signals listed in the environment variable SIGNALS.
const Module = require('node:module');

const load = Module._load;
Module._load = (request, ...rest) => {
  if (request === './compiled.js')
    for (const signal of process.env.SIGNALS.split(' ')) process.kill(process.pid, signal);
  return load(request, ...rest);
};
