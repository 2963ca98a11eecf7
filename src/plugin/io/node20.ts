/** execa calls `Set.prototype.union` when it is loaded. That method is all that the plugin needs of Node.js 22. */
export function addSetUnion(): void {
  if ('union' in Set.prototype) return;
  Object.defineProperty(Set.prototype, 'union', {
    value(this: Set<unknown>, other: Set<unknown>) {
      return new Set([...this, ...other]);
    },
  });
}
