/** Adds the totals of the file so far to the result of each test, for scripts/lib/count-tests.ts. */
import { afterEach } from 'vitest';
import { counts } from './local-ensemble/counts.ts';

afterEach(({ task }) => void Object.assign(task.meta, counts));
