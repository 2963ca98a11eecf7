/** The building blocks of the schemas for JSON that other programs or other versions have written. */

import * as v from 'valibot';

export const CountSchema = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

export const ServerIdSchema = v.pipe(CountSchema, v.maxValue(255));

export const TimestampSchema = v.pipe(
  v.string(),
  v.maxLength(64),
  v.check((text) => !Number.isNaN(Date.parse(text))),
);

export function textOfLength(maxLength: number): v.GenericSchema<string> {
  return v.pipe(v.string(), v.maxLength(maxLength));
}

/** Anchor the pattern to validate the whole string. */
export function textMatching(pattern: RegExp): v.GenericSchema<string> {
  return v.pipe(v.string(), v.regex(pattern));
}

/** An array whose length is checked before its items, so that a huge array is rejected quickly. */
export function listOf<Item>(
  item: v.GenericSchema<unknown, Item>,
  maxLength = Number.POSITIVE_INFINITY,
): v.GenericSchema<unknown, readonly Item[]> {
  return v.pipe(
    v.custom<unknown[]>((value) => Array.isArray(value) && value.length <= maxLength),
    v.array(item),
  );
}

/** A field that reads as undefined if it is missing or invalid, so that it cannot invalidate its object. */
export function lenient<Value>(schema: v.GenericSchema<unknown, Value>) {
  return v.fallback(v.optional(schema), undefined);
}
