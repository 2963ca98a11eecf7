/** The volume types whose contents are lost when the pod is deleted (Kubernetes docs, "Volumes"). */
export const EPHEMERAL_VOLUME_TYPES = [
  'emptyDir',
  'ephemeral',
  'configMap',
  'secret',
  'downwardAPI',
  'projected',
  'image',
];
