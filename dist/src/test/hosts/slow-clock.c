/*
 * Preloaded into QEMU, this makes the clocks of a virtual machine run SLOWDOWN times slower than real time.
 *
 * To the software in the machine, an emulated processor then looks that much faster: its periodic work leaves processor
 * time for the rest, and time limits meant for real servers can be met. QEMU derives every timer of the machine from
 * CLOCK_MONOTONIC and waits for them in ppoll(2). The time stamp counter is not slowed; Linux calibrates it at boot.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <time.h>

static const int64_t SECOND_NS = 1000000000;
/* Keeps the slow clock ahead of the real one, so that idle threads that wait for a deadline on it do not spin. */
static const int64_t LEAD_NS = 1000000000 * SECOND_NS;

static int64_t to_ns(const struct timespec *time) { return time->tv_sec * SECOND_NS + time->tv_nsec; }

static struct timespec from_ns(int64_t ns) { return (struct timespec){ns / SECOND_NS, ns % SECOND_NS}; }

int clock_gettime(clockid_t clock, struct timespec *time) {
  static __typeof__(clock_gettime) *real;
  if (!real) real = dlsym(RTLD_NEXT, "clock_gettime");
  int result = real(clock, time);
  if (result == 0 && clock == CLOCK_MONOTONIC) *time = from_ns(LEAD_NS + to_ns(time) / SLOWDOWN);
  return result;
}

int ppoll(struct pollfd *files, nfds_t count, const struct timespec *timeout, const sigset_t *signals) {
  static __typeof__(ppoll) *real;
  if (!real) real = dlsym(RTLD_NEXT, "ppoll");
  if (!timeout || timeout->tv_sec > INT64_MAX / SECOND_NS / SLOWDOWN - 1) return real(files, count, timeout, signals);
  struct timespec longer = from_ns(to_ns(timeout) * SLOWDOWN);
  return real(files, count, &longer, signals);
}
