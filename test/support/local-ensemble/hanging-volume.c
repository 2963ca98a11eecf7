// Simulates a hung volume in Node and the JVM through LD_PRELOAD. While the file named by HANGS exists, calls that
// access a path below HANGS_BELOW block. If HANGS_REPORT names a directory, a process that blocks creates an entry
// there, named after its pid.
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

static void report_blocked(void) {
  const char *directory = getenv("HANGS_REPORT");
  char path[4096];
  if (!directory) return;
  snprintf(path, sizeof path, "%s/%d", directory, getpid());
  mkdir(path, 0700);
}

static void block_while_hung(const char *path) {
  const char *below = getenv("HANGS_BELOW"), *trigger = getenv("HANGS");
  if (path && below && trigger && !strncmp(path, below, strlen(below)))
    while (!access(trigger, F_OK)) {
      report_blocked();
      usleep(50000);
    }
}

#define NEXT(name) __typeof__(&name) next = (__typeof__(&name))dlsym(RTLD_NEXT, #name)

#define OPEN(name) \
  int name(const char *path, int flags, ...) { \
    va_list rest; \
    va_start(rest, flags); \
    mode_t mode = va_arg(rest, mode_t); \
    va_end(rest); \
    block_while_hung(path); \
    NEXT(name); \
    return next(path, flags, mode); \
  }
OPEN(open)
OPEN(open64)

#define STATFS(name) \
  int name(const char *path, struct name *into) { \
    block_while_hung(path); \
    NEXT(name); \
    return next(path, into); \
  }
STATFS(statfs)
STATFS(statfs64)

#define SCANDIR(name, entry) \
  int name(const char *path, struct entry ***into, int (*keep)(const struct entry *), \
           int (*order)(const struct entry **, const struct entry **)) { \
    block_while_hung(path); \
    NEXT(name); \
    return next(path, into, keep, order); \
  }
SCANDIR(scandir, dirent)
SCANDIR(scandir64, dirent64)

#define SYNC(name) \
  int name(int descriptor) { \
    char link[64], path[4096] = {0}; \
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor); \
    if (readlink(link, path, sizeof path - 1) > 0) block_while_hung(path); \
    NEXT(name); \
    return next(descriptor); \
  }
SYNC(fsync)
SYNC(fdatasync)
