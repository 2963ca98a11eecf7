/** The cluster tests run `kubectl zk` as a user who has only the permissions that docs/operations.md lists. */

export interface PolicyRule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}

export const PLUGIN_USER = 'operator';

export const EXEC_RULES: readonly PolicyRule[] = [
  { apiGroups: [''], resources: ['pods'], verbs: ['get', 'list'] },
  { apiGroups: [''], resources: ['pods/exec'], verbs: ['create'] },
];

export const PLUGIN_RULES: readonly PolicyRule[] = [
  ...EXEC_RULES,
  { apiGroups: [''], resources: ['pods'], verbs: ['delete'] },
  { apiGroups: [''], resources: ['events'], verbs: ['list'] },
  { apiGroups: [''], resources: ['configmaps'], verbs: ['get'] },
  { apiGroups: ['apps'], resources: ['deployments'], verbs: ['get'] },
  { apiGroups: [''], resources: ['persistentvolumeclaims'], verbs: ['list', 'delete'] },
  { apiGroups: ['apps'], resources: ['statefulsets'], verbs: ['get', 'list', 'patch'] },
  { apiGroups: ['apps'], resources: ['statefulsets/scale'], verbs: ['patch'] },
  { apiGroups: ['batch'], resources: ['cronjobs'], verbs: ['list'] },
  { apiGroups: ['batch'], resources: ['jobs'], verbs: ['list', 'create', 'delete'] },
];

/** Returns a Role and its binding to a user. */
export function grantRole(user: string, rules: readonly PolicyRule[]): object[] {
  const common = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: user } };
  const apiGroup = 'rbac.authorization.k8s.io';
  return [
    { ...common, kind: 'Role', rules },
    {
      ...common,
      kind: 'RoleBinding',
      roleRef: { apiGroup, kind: 'Role', name: user },
      subjects: [{ apiGroup, kind: 'User', name: user }],
    },
  ];
}
