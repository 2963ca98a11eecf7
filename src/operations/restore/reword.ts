/**
 * The steps of a restore word their advice for `kubectl zk`, because a member does not know who runs them.
 * This rewords it for --members. A unit test checks that no message of the steps is missed.
 */

const PHRASES: Readonly<Record<string, string>> = {
  'kubectl zk backup POD > zk.tar': 'zk-entrypoint backup --to - > zk.tar in that member',
  'kubectl zk hold': 'zk-entrypoint hold in that member',
  'a backup with kubectl zk restore': 'a backup with kubectl zk restore zk.tar',
  'the context and namespace of kubectl have not changed, and that no pod was replaced':
    '--exec still reaches the same members, and that no volume was replaced',
  'if a rollout is replacing the pods, wait for it (kubectl zk restart --outdated) and try again':
    'if a member is restarting, wait for it and try again',
  'kubectl exec -t': 'docker exec -t',
  '--without POD if a pod': '--without MEMBER if one',
  '--source=POD/': '--source=MEMBER/',
  'another pod or': 'another member or',
  'these pods': 'these members',
  'the pods': 'the members',
};

interface MemberCommands {
  /** Completes a command such as `restore --undo` for the same members. */
  formatCommand(command: string): string;
  /** Runs `status` in a member, because it fails on the user's machine. */
  readonly statusCommand: string;
}

export function rewordForMembers(message: string, { formatCommand, statusCommand }: MemberCommands): string {
  return Object.entries(PHRASES)
    .reduce((text, [phrase, replacement]) => text.replaceAll(phrase, replacement), message)
    .replaceAll(/kubectl zk (restore (?:--undo|zk\.tar))/g, (_, command: string) => formatCommand(command))
    .replaceAll('kubectl zk status', () => statusCommand)
    .replaceAll('kubectl zk ', 'zk-entrypoint ');
}
