import type { Variables } from '../../util/input.ts';

/** Matches a variable reference with no nested reference: `$NAME`, `${NAME}`, `${NAME:-text}`, `${NAME+text}` or `${NAME:?message}`. */
const VARIABLE_REFERENCE_PATTERN = /\$(?:(\w+)|\{(\w+)(?:(:?)([-+?])([^{}$]*))?\})/;
/** A placeholder for a literal dollar sign during interpolation. */
const DOLLAR_PLACEHOLDER = '\u0000';
/**
 * A control character that encloses each variable reference whose value is unknown, so that those references can be
 * listed afterward.
 */
const UNRESOLVED_DELIMITER = '\u0001';

/**
 * Substitutes variable references as Docker Compose does, innermost reference first, with the given values. Unset
 * variables and Swarm templates such as {{.Task.Slot}} cannot be resolved. They stay in the value, and are listed in
 * `missing`.
 */
export function interpolate(text: string, dotenv: Variables): { value: string; missing: readonly string[] } {
  const escapeDollars = (text: string) => text.replaceAll('$', DOLLAR_PLACEHOLDER);
  let value = text
    .replaceAll('$$', DOLLAR_PLACEHOLDER)
    .replaceAll(/\{\{[^}]*\}\}/g, `${UNRESOLVED_DELIMITER}$&${UNRESOLVED_DELIMITER}`);
  for (;;) {
    const match = VARIABLE_REFERENCE_PATTERN.exec(value);
    if (match === null) break;
    const [reference, bareName, name = bareName ?? '', colon, operator, operand = ''] = match;
    const variableValue = dotenv[name];
    // In the forms with a colon, such as `${NAME:-text}`, an empty variable counts as unset.
    const isSet = variableValue !== undefined && !(colon === ':' && variableValue === '');
    const valueIfUnset =
      operator === '-'
        ? operand
        : `${UNRESOLVED_DELIMITER}${DOLLAR_PLACEHOLDER}${name}${UNRESOLVED_DELIMITER}`;
    const replacement =
      operator === '+' ? (isSet ? operand : '') : isSet ? escapeDollars(variableValue) : valueIfUnset;
    value = value.replace(reference, () => replacement);
  }
  const parts = value.replaceAll(DOLLAR_PLACEHOLDER, '$').split(UNRESOLVED_DELIMITER);
  return { value: parts.join(''), missing: parts.filter((_, index) => index % 2 === 1) };
}
