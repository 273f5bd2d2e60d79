/*
 * Preloaded into a node's Quorate daemons: gives them a wall clock and a database disk that the lab controls. The nodes
 * share the host's kernel, whose clock and disks must stay as they are.
 *
 * The settings are a file on the node's disk, so a fault outlasts a restart of a daemon and a reset of the node.
 * Its layout is struct settings, in the host's byte order; the class PreloadedFaults writes it.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#define SETTINGS "/var/lib/lab/faults"
#define DATABASE "/var/lib/pve-cluster/"

enum { HEALTHY, SLOW, HUNG, FAILING };
enum { SLOW_SYNC_US = 2500 * 1000, HUNG_POLL_US = 50 * 1000 };

struct settings {
  int32_t clock_offset_s, disk;
  int32_t disk_hits; /* calls that were delayed or failed */
};

static struct settings none;
static volatile struct settings *settings = &none;

/* The C library's function of that name, looked up at its first use. */
#define NEXT(name) ({ static __typeof__(name) *next; next ? next : (next = dlsym(RTLD_NEXT, #name)); })

__attribute__((constructor)) static void map_settings(void) {
  if (strcmp(program_invocation_short_name, "java")) return; /* the launcher's shell */
  unsetenv("LD_PRELOAD");                                    /* guests and fence agents are not affected */
  int fd = open(SETTINGS, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  void *mapped = MAP_FAILED;
  if (fd >= 0 && !ftruncate(fd, sizeof none)) mapped = mmap(0, sizeof none, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (mapped == MAP_FAILED) {
    perror(SETTINGS);
    _exit(1);
  }
  close(fd);
  settings = mapped;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  int result = NEXT(clock_gettime)(clock, now);
  if (!result && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) now->tv_sec += settings->clock_offset_s;
  return result;
}

static int is_database(int fd) {
  char link[32], path[sizeof DATABASE - 1];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  return readlink(link, path, sizeof path) == sizeof path && !memcmp(path, DATABASE, sizeof path);
}

/* Waits as long as the disk would, and returns whether the call fails. A slow disk delays only syncs. */
static int disk_fails(int fd, int is_sync) {
  int disk = settings->disk;
  if (disk == HEALTHY || (disk == SLOW && !is_sync) || !is_database(fd)) return 0;
  __atomic_add_fetch(&settings->disk_hits, 1, __ATOMIC_RELAXED);
  if (disk == SLOW) usleep(SLOW_SYNC_US);
  while (settings->disk == HUNG) usleep(HUNG_POLL_US);
  if (disk == FAILING) errno = EIO;
  return disk == FAILING;
}

int fsync(int fd) { return disk_fails(fd, 1) ? -1 : NEXT(fsync)(fd); }

int fdatasync(int fd) { return disk_fails(fd, 1) ? -1 : NEXT(fdatasync)(fd); }

ssize_t pwrite(int fd, const void *data, size_t size, off_t at) {
  return disk_fails(fd, 0) ? -1 : NEXT(pwrite)(fd, data, size, at);
}

ssize_t pwrite64(int fd, const void *data, size_t size, off64_t at) {
  return disk_fails(fd, 0) ? -1 : NEXT(pwrite64)(fd, data, size, at);
}
