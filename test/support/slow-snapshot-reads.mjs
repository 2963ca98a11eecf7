/** Load this with `node --import`. Each pass over a whole snapshot then takes four seconds longer, as on a slow volume. */
import { promises } from 'node:fs';
import { setTimeout } from 'node:timers/promises';

const { open } = promises;
promises.open = async (path, ...options) => {
  const file = await open(path, ...options);
  const read = file.read.bind(file);
  // Only such a pass reads from the current position, and so arrives at the end of the file.
  if (/\/snapshot\.[^/]*$/.test(path))
    file.read = async (...args) => {
      const result = await read(...args);
      if (args[3] === null && result.bytesRead === 0) await setTimeout(4_000);
      return result;
    };
  return file;
};
