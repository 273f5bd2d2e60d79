/*
 * delay NEAR FAR MILLISECONDS: creates two tap devices, and passes each frame from one to the other after that time.
 * Prints its process ID when the devices exist, and continues in the background; they disappear when it ends.
 *
 * It needs no netem in the kernel. TCP segments pass as the sender's kernel hands them over, up to 64 KiB at a time and
 * without checksums, so that the link takes little CPU time from the nodes.
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum {
  FRAME_MAX = 65536 + 128, /* with the virtio and Ethernet headers */
  QUEUE_BYTES = 64 << 20,  /* per direction, far more than TCP's window; what does not fit is dropped */
  SECOND_NS = 1000000000
};

struct frame {
  struct frame *next;
  int64_t due_ns;
  size_t length;
  char bytes[];
};

struct direction {
  int from, to;
  struct frame *first, *last;
  size_t queued;
};

static int64_t now_ns(void) {
  struct timespec t;
  clock_gettime(CLOCK_MONOTONIC, &t);
  return (int64_t)t.tv_sec * SECOND_NS + t.tv_nsec;
}

static int create_tap(const char *name) {
  struct ifreq request = {.ifr_flags = IFF_TAP | IFF_NO_PI | IFF_VNET_HDR};
  snprintf(request.ifr_name, IFNAMSIZ, "%s", name);
  int fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  if (fd < 0 || ioctl(fd, TUNSETIFF, &request) < 0 || ioctl(fd, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4 | TUN_F_TSO6) < 0)
    err(1, "cannot create the tap device %s", name);
  return fd;
}

static void receive(struct direction *way, int64_t delay_ns) {
  static char buffer[FRAME_MAX];
  ssize_t length = read(way->from, buffer, sizeof buffer);
  if (length <= 0 || way->queued + (size_t)length > QUEUE_BYTES) return;
  struct frame *frame = malloc(sizeof *frame + (size_t)length);
  if (!frame) return;
  *frame = (struct frame){.due_ns = now_ns() + delay_ns, .length = (size_t)length};
  memcpy(frame->bytes, buffer, frame->length);
  *(way->first ? &way->last->next : &way->first) = frame;
  way->last = frame;
  way->queued += frame->length;
}

/* Returns the time until the next frame is due. */
static int64_t deliver(struct direction *way) {
  for (struct frame *frame; (frame = way->first); free(frame)) {
    int64_t left_ns = frame->due_ns - now_ns();
    if (left_ns > 0) return left_ns;
    (void)!write(way->to, frame->bytes, frame->length); /* a device that is down drops it */
    way->first = frame->next;
    way->queued -= frame->length;
  }
  return INT64_MAX;
}

int main(int count, char **arguments) {
  if (count != 4) errx(2, "usage: delay NEAR FAR MILLISECONDS");
  int near = create_tap(arguments[1]), far = create_tap(arguments[2]);
  int64_t delay_ns = atoll(arguments[3]) * 1000000;
  pid_t child = fork();
  if (child < 0) err(1, "cannot fork");
  if (child) return printf("%d\n", child) < 0;
  setsid();
  for (int fd = 0; fd < 3; fd++) close(fd);

  struct direction ways[] = {{.from = near, .to = far}, {.from = far, .to = near}};
  struct pollfd taps[] = {{.fd = near, .events = POLLIN}, {.fd = far, .events = POLLIN}};
  for (;;) {
    int64_t there_ns = deliver(&ways[0]), back_ns = deliver(&ways[1]);
    int64_t wait_ns = there_ns < back_ns ? there_ns : back_ns;
    struct timespec wait = {wait_ns / SECOND_NS, wait_ns % SECOND_NS};
    if (ppoll(taps, 2, wait_ns == INT64_MAX ? 0 : &wait, 0) <= 0) continue;
    for (int i = 0; i < 2; i++) {
      if (taps[i].revents & POLLERR) return 0; /* the device was removed */
      if (taps[i].revents & POLLIN) receive(&ways[i], delay_ns);
    }
  }
}
