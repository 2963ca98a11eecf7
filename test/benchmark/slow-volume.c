// Preloaded into the JVM to simulate a slow volume: write(2) to a data file takes as long as it would at
// SLOW_VOLUME_BYTES_PER_SECOND. Standard output and standard error are not limited.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

// Short delays are added up, because every sleep overshoots by about 0.1 ms.
#define MIN_SLEEP_MICROSECONDS 5000

ssize_t write(int descriptor, const void *bytes, size_t count) {
  static __typeof__(&write) real_write;
  static __thread double owed_microseconds;
  if (!real_write) real_write = (__typeof__(&write))dlsym(RTLD_NEXT, "write");
  const char *rate = getenv("SLOW_VOLUME_BYTES_PER_SECOND");
  struct stat file;
  if (rate && descriptor > STDERR_FILENO && !fstat(descriptor, &file) && S_ISREG(file.st_mode)) {
    owed_microseconds += count * 1e6 / atof(rate);
    if (owed_microseconds >= MIN_SLEEP_MICROSECONDS) {
      usleep(owed_microseconds);
      owed_microseconds = 0;
    }
  }
  return real_write(descriptor, bytes, count);
}
