// Runs the requests of ../client.ts with ZooKeeper's C client. Debian builds it without TLS.
#define THREADED
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zookeeper/zookeeper.h>

enum { NAME_BYTES = 4096 };

static void on_event(zhandle_t *, int type, int state, const char *path, void *) {
  if (type != ZOO_SESSION_EVENT) printf("event %d %s\n", type, path);
  else if (state == ZOO_CONNECTED_STATE) puts("state connected");
  else puts(state == ZOO_EXPIRED_SESSION_STATE ? "state expired" : "state disconnected");
}

static void on_done(int code, const void *id) { printf("%td %d\n", (intptr_t)id, code); }

static void on_number(int code, int number, const void *id) { printf("%td %d %d\n", (intptr_t)id, code, number); }

static void on_name(int code, const char *, const void *id) { on_done(code, id); }

static void on_created(int code, const char *, const struct Stat *, const void *id) { on_done(code, id); }

static void on_stat(int code, const struct Stat *stat, const void *id) {
  code ? on_done(code, id) : on_number(code, stat->version, id);
}

static void on_children(int code, const struct String_vector *children, const void *id) {
  code ? on_done(code, id) : on_number(code, children->count, id);
}

static void on_acl(int code, struct ACL_vector *acl, struct Stat *, const void *id) {
  code ? on_done(code, id) : on_number(code, acl->count, id);
}

static void on_data(int code, const char *data, int bytes, const struct Stat *, const void *id) {
  if (code) {
    on_done(code, id);
    return;
  }
  // Adler-32. The sums of one znode fit into 64 bits.
  uint64_t low = 1, high = 0;
  for (int index = 0; index < bytes; index++) high += low += (unsigned char)data[index];
  printf("%td 0 %d %u\n", (intptr_t)id, bytes, (unsigned)(high % 65521 << 16 | low % 65521));
}

static int create(zhandle_t *zk, const char *path, const char *data, int bytes, int mode, int ttl_ms, int readers,
                  const void *id) {
  struct ACL_vector acl = {readers + 1, calloc(readers + 1, sizeof(struct ACL))};
  char(*names)[32] = calloc(readers + 1, sizeof *names);
  acl.data[0] = ZOO_OPEN_ACL_UNSAFE.data[0];
  for (int index = 0; index < readers; index++) {
    snprintf(names[index], sizeof *names, "user-%d:hash", index);
    acl.data[index + 1] = (struct ACL){ZOO_PERM_READ, {"digest", names[index]}};
  }
  int code = zoo_acreate2_ttl(zk, path, data, bytes, &acl, mode, ttl_ms ? ttl_ms : -1, on_created, id);
  free(names);
  free(acl.data);
  return code;
}

// The synchronous call decodes a reply differently from the asynchronous one, and is stricter.
static int multi(zhandle_t *zk, const char *parent, int count, const void *id) {
  zoo_op_t *creates = calloc(count, sizeof *creates);
  zoo_op_result_t *results = calloc(count, sizeof *results);
  char(*paths)[NAME_BYTES + 16] = calloc(count, sizeof *paths);
  for (int index = 0; index < count; index++) {
    snprintf(paths[index], sizeof *paths, "%s/%d", parent, index);
    zoo_create_op_init(&creates[index], paths[index], "", 0, &ZOO_CREATOR_ALL_ACL, 0, NULL, 0);
  }
  on_done(zoo_multi(zk, count, creates, results), id);
  free(paths);
  free(results);
  free(creates);
  return ZOK;
}

int main(int, char **arguments) {
  setlinebuf(stdout);
  zoo_set_debug_level(ZOO_LOG_LEVEL_ERROR);
  zhandle_t *zk = zookeeper_init(arguments[1], on_event, atoi(arguments[2]), NULL, NULL, 0);
  char operation[16], path[NAME_BYTES];
  intptr_t number;
  int bytes, seed, mode, ttl_ms, count;
  while (scanf("%td %15s %4095s %d %d %d %d %d", &number, operation, path, &bytes, &seed, &mode, &ttl_ms, &count) == 8) {
    const void *id = (void *)number;
    char *data = malloc(bytes + 1);
    for (int index = 0; index < bytes; index++) data[index] = (char)((seed + index) % 251);
    int code;
    if (!strcmp(operation, "create")) code = create(zk, path, data, bytes, mode, ttl_ms, count, id);
    else if (!strcmp(operation, "set")) code = zoo_aset(zk, path, data, bytes, -1, on_stat, id);
    else if (!strcmp(operation, "get")) code = zoo_aget(zk, path, 0, on_data, id);
    else if (!strcmp(operation, "watch")) code = zoo_aget(zk, path, 1, on_data, id);
    else if (!strcmp(operation, "children")) code = zoo_aget_children(zk, path, 0, on_children, id);
    else if (!strcmp(operation, "acl")) code = zoo_aget_acl(zk, path, on_acl, id);
    else if (!strcmp(operation, "delete")) code = zoo_adelete(zk, path, -1, on_done, id);
    else if (!strcmp(operation, "sync")) code = zoo_async(zk, path, on_name, id);
    else if (!strcmp(operation, "auth")) code = zoo_add_auth(zk, "digest", path, (int)strlen(path), on_done, id);
    else if (!strcmp(operation, "multi")) code = multi(zk, path, count, id);
    else abort();
    if (code != ZOK) on_done(code, id);
    free(data);
  }
  return zookeeper_close(zk);
}
