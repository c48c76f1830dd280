/*
 * Carries IPv4 packets between network namespaces, with a rate, a queue, a delay and loss.
 *
 *   emulator NAMESPACE_FILE...
 *
 * Each namespace gets the TUN device "wire". The last byte of a packet's destination is its host, counted from 1.
 * Each line of standard input is a request, and the process ends with its input:
 *
 *   link BITS_A_SECOND ONE_WAY_NS LOSS_FRACTION QUEUE_BYTES    changes the link of every host
 *   cut HOST MASK                                              drops what HOST sends to the hosts whose bits are set
 *   count                                                      changes nothing
 *
 * The answer is one line, with the bytes sent by, addressed to and delivered to each host.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <net/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <sched.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/queue.h>
#include <time.h>
#include <unistd.h>

enum { MTU = 1500, IP_HEADER = 20, BATCH = 256, LONG_PACKET = 1000, PAUSE_NS = 150000, SECOND_NS = 1000000000 };

struct packet {
    STAILQ_ENTRY(packet) next;
    long long due_ns;
    struct host *to;
    int length;
    unsigned char bytes[MTU];
};
STAILQ_HEAD(packets, packet);

struct host {
    int device;
    struct packets outgoing;
    unsigned long long unreachable;
    long long queue_empty_ns;
    long long sent, addressed, delivered;
};

static struct host *hosts;
static int host_count;
static struct packets spare = STAILQ_HEAD_INITIALIZER(spare);
static double ns_per_byte, loss;
static long long one_way_ns, queue_bytes;
static bool moved_long_packet;

static void require(bool success, const char *what) {
    if (!success) {
        printf("%s: %m\n", what);
        exit(1);
    }
}

static long long clock_ns(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (long long) time.tv_sec * SECOND_NS + time.tv_nsec;
}

static int open_device(const char *namespace_file) {
    const int namespace = open(namespace_file, O_RDONLY);
    require(namespace >= 0 && setns(namespace, CLONE_NEWNET) == 0, namespace_file);
    close(namespace);
    struct ifreq request = {.ifr_name = "wire", .ifr_flags = IFF_TUN | IFF_NO_PI};
    const int device = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    require(device >= 0 && ioctl(device, TUNSETIFF, &request) == 0, "/dev/net/tun");
    return device;
}

/* Sets where and when the packet arrives. Returns false if it is dropped. */
static bool schedule(struct host *from, struct packet *packet, long long now_ns) {
    if (packet->length < IP_HEADER || packet->bytes[0] >> 4 != 4) {
        return false;
    }
    const int to = packet->bytes[IP_HEADER - 1] - 1;
    if (to < 0 || to >= host_count) {
        return false;
    }
    packet->to = &hosts[to];
    from->sent += packet->length;
    packet->to->addressed += packet->length;
    if (from->unreachable >> to & 1) {
        return false;
    }
    const long long wait_ns = from->queue_empty_ns > now_ns ? from->queue_empty_ns - now_ns : 0;
    if (wait_ns > (queue_bytes - packet->length) * ns_per_byte) {
        return false;
    }
    from->queue_empty_ns = now_ns + wait_ns + (long long) (packet->length * ns_per_byte);
    packet->due_ns = from->queue_empty_ns + one_way_ns;
    return drand48() >= loss;
}

static void receive(struct host *from) {
    const long long now_ns = clock_ns();
    for (int i = 0; i < BATCH; i++) {
        if (STAILQ_EMPTY(&spare)) {
            struct packet *fresh = malloc(sizeof *fresh);
            require(fresh != NULL, "memory for packets");
            STAILQ_INSERT_HEAD(&spare, fresh, next);
        }
        struct packet *packet = STAILQ_FIRST(&spare);
        packet->length = read(from->device, packet->bytes, MTU);
        if (packet->length <= 0) {
            return;
        }
        moved_long_packet |= packet->length >= LONG_PACKET;
        if (schedule(from, packet, now_ns)) {
            STAILQ_REMOVE_HEAD(&spare, next);
            STAILQ_INSERT_TAIL(&from->outgoing, packet, next);
        }
    }
}

/* Delivers the packets that are due. Returns when to look again. */
static long long deliver(struct host *from) {
    const long long now_ns = clock_ns();
    struct packet *packet;
    while ((packet = STAILQ_FIRST(&from->outgoing)) != NULL && packet->due_ns <= now_ns) {
        if (write(packet->to->device, packet->bytes, packet->length) > 0) {
            packet->to->delivered += packet->length;
        }
        moved_long_packet |= packet->length >= LONG_PACKET;
        STAILQ_REMOVE_HEAD(&from->outgoing, next);
        STAILQ_INSERT_HEAD(&spare, packet, next);
    }
    return packet == NULL ? now_ns + SECOND_NS : packet->due_ns;
}

static void answer_request(void) {
    char line[200];
    double bits_per_second;
    int from;
    unsigned long long mask;
    if (fgets(line, sizeof line, stdin) == NULL) {
        exit(0);
    }
    if (sscanf(line, "link %lf %lld %lf %lld", &bits_per_second, &one_way_ns, &loss, &queue_bytes) == 4) {
        ns_per_byte = 8.0 * SECOND_NS / bits_per_second;
    } else if (sscanf(line, "cut %d %llu", &from, &mask) == 2 && from >= 0 && from < host_count) {
        hosts[from].unreachable = mask;
    }
    for (int id = 0; id < host_count; id++) {
        printf("%lld %lld %lld ", hosts[id].sent, hosts[id].addressed, hosts[id].delivered);
    }
    puts("");
}

int main(int argc, char **argv) {
    setlinebuf(stdout);
    host_count = argc - 1;
    hosts = calloc(host_count, sizeof *hosts);
    require(hosts != NULL, "memory for hosts");
    struct pollfd inputs[host_count + 1];
    for (int id = 0; id < host_count; id++) {
        hosts[id].device = open_device(argv[id + 1]);
        STAILQ_INIT(&hosts[id].outgoing);
        inputs[id] = (struct pollfd) {.fd = hosts[id].device, .events = POLLIN};
    }
    inputs[host_count] = (struct pollfd) {.fd = STDIN_FILENO, .events = POLLIN};
    /* A wire never waits for a processor. Where the priority is refused, busy nodes lengthen the round trip. */
    prctl(PR_SET_TIMERSLACK, 1);
    sched_setscheduler(0, SCHED_FIFO, &(struct sched_param) {.sched_priority = 1});
    srand48(clock_ns());
    puts("ready");

    while (true) {
        long long wake_ns = clock_ns() + SECOND_NS;
        for (int id = 0; id < host_count; id++) {
            const long long due_ns = deliver(&hosts[id]);
            wake_ns = due_ns < wake_ns ? due_ns : wake_ns;
        }
        if (moved_long_packet) {
            /* More will follow, and a wake-up for each would cost more than carrying it. */
            nanosleep(&(struct timespec) {.tv_nsec = PAUSE_NS}, NULL);
            moved_long_packet = false;
        }
        const long long now_ns = clock_ns();
        const long long wait_ns = wake_ns > now_ns ? wake_ns - now_ns : 0;
        if (ppoll(inputs, host_count + 1, &(struct timespec) {wait_ns / SECOND_NS, wait_ns % SECOND_NS}, NULL) > 0) {
            for (int id = 0; id < host_count; id++) {
                require(!(inputs[id].revents & POLLERR), "a host has lost its device");
                if (inputs[id].revents) {
                    receive(&hosts[id]);
                }
            }
            if (inputs[host_count].revents) {
                answer_request();
            }
        }
    }
}
