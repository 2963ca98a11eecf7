/** Cut short, this command would scale another StatefulSet. */
const SCALE_COMMAND = / ?((?:kubectl exec -n \S+ \S+ -- )?zk-entrypoint scale \d+ [a-z0-9-]+)(?: |$)/;

/** Wraps a text at spaces. A `scale` command, or a long word such as a URL, stays intact so that it can be copied. */
export function wrapWords(text: string, width: number): string[] {
  const lines: string[] = [];
  const parts = text.split(SCALE_COMMAND);
  const words = parts.flatMap((part, index) => {
    if (index % 2 === 1) return [part];
    return part === '' && parts.length > 1 ? [] : part.split(' ');
  });
  for (const word of words) {
    const lastLine = lines.at(-1);
    if (lastLine !== undefined && lastLine.length + 1 + word.length <= width)
      lines[lines.length - 1] = `${lastLine} ${word}`;
    else lines.push(word);
  }
  return lines;
}
