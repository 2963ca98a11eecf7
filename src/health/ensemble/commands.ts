/** Makes the commands in the text of `status` ready to paste. The members write their advice as plain sentences. */

/** A complete command: a verb, followed by flags and by arguments that have a digit, such as pods and tokens. */
const COMMAND_PATTERN = new RegExp(
  [
    String.raw`(?:kubectl exec -n \S+ \S+ -- )?zk-entrypoint scale \d+(?: (?!in |and )[a-z0-9-]+)?`,
    String.raw`(?:kubectl exec -n \S+ \S+ -- )?zk-entrypoint (?:consent \w*\d\w*|consent [a-f]{8}|release|hold|restore --join)(?: --[a-z-]+)*`,
    String.raw`kubectl zk (?:recover|restart|restore --undo|(?:replace-volume|release|hold) [a-z0-9-]*\d)(?: --dry-run| [a-z0-9-]*-\d+)*`,
    String.raw`kubectl (?:describe pod|delete pod|logs) [a-z0-9-]*\d`,
  ]
    .map((pattern) => `${pattern}(?![\\w-])`)
    .join('|'),
  'g',
);

const QUOTED_COMMAND_PATTERN = new RegExp(`\`(${COMMAND_PATTERN.source})\``, 'g');

export interface TextPart {
  readonly text: string;
  readonly isCommand: boolean;
}

/** Splits a message into its commands and the text around them, without the punctuation that joined them. */
export function splitAtCommands(text: string): TextPart[] {
  const message = text.replaceAll(QUOTED_COMMAND_PATTERN, '$1');
  const commands = message.match(COMMAND_PATTERN) ?? [];
  return message.split(COMMAND_PATTERN).flatMap((part, index) => {
    const prose = (index === 0 ? part : part.replace(/^[,;.]/, '')).trim();
    const command = commands[index];
    return [
      ...(prose === '' || prose === 'and' ? [] : [{ text: prose, isCommand: false }]),
      ...(command === undefined ? [] : [{ text: command, isCommand: true }]),
    ];
  });
}

/** Completes the commands in a member's own advice with its pod, if its host name is that of a pod. */
export function addPodToCommands(message: string, host: string): string {
  const [, pod, namespace] = /^([^.]+)\.[^.]+\.([^.]+)\.svc(\.|$)/.exec(host) ?? [];
  if (pod === undefined) return message;
  return message
    .replaceAll('run in this container:', 'run')
    .replaceAll(/kubectl describe pod$/g, `kubectl describe pod ${pod}`)
    .replaceAll(COMMAND_PATTERN, (command: string, offset: number, text: string) => {
      const isForOthers = /^`? in (?!this )/.test(text.slice(offset + command.length));
      return command.startsWith('kubectl') || isForOthers
        ? command
        : `kubectl exec -n ${namespace} ${pod} -- ${command}`;
    });
}

/** Adds what selects the ensemble: the kubectl flags that the user has typed, and the name of the StatefulSet. */
export function addTarget(
  command: string,
  { flags, name }: { readonly flags?: string | undefined; readonly name?: string | undefined },
): string {
  if (command.startsWith('kubectl zk ')) {
    const takesName = /^kubectl zk (recover|restore|restart)(?!.* \S*-\d+\b)/.test(command);
    return [command, takesName && name, flags].filter(Boolean).join(' ');
  }
  if (!flags || !command.startsWith('kubectl ')) return command;
  const [, start, rest = ''] = /^(.*?)( -- .*)?$/.exec(command) ?? [];
  const hasNamespace = /(^| )(-n|--namespace)/.test(flags);
  return `${hasNamespace ? start?.replace(/ -n \S+/, '') : start} ${flags}${rest}`;
}
