/*
 * Is preloaded into a process, and delays each force of a file under the folder of an emulated disk. The file that
 * EMULATED_DISKS names holds one struct disk for each, in the layout that EmulatedDisk.java reads and writes.
 */
#undef _FORTIFY_SOURCE
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { FOLDER_BYTES = 4096, KEPT_STALLS = 65536, MAX_MAPPINGS = 16384, MAX_FILES = 65536, POLL_NS = 1000000 };

struct disk {
    _Atomic int64_t force_ns, stall_ns, one_in, seed, draws, hung, forces, held, stalled_until, stalls;
    char folder[FOLDER_BYTES];
    struct { int64_t from, to; } kept[KEPT_STALLS];
};

static struct disk *disks;
static int disk_count;

/* msync names no file, so each mapping of a disk's file is noted when it is made. */
static struct mapping { char *from, *to; struct disk *disk; } mappings[MAX_MAPPINGS];
static int mapping_count;
static pthread_mutex_t mappings_lock = PTHREAD_MUTEX_INITIALIZER;

/* Spares ordinary writes a system call. A mark outlives its file, so the kernel has the last word. */
static _Atomic char opened_to_force[MAX_FILES];

static void fail(const char *why) {
    fprintf(stderr, "emulated disks: %s\n", why);
    _exit(70);
}

__attribute__((constructor)) static void attach(void) {
    const char *name = getenv("EMULATED_DISKS");
    int file = name ? open(name, O_RDWR) : -1;
    off_t bytes = lseek(file, 0, SEEK_END);
    disks = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (disks == MAP_FAILED || bytes % sizeof *disks) fail("EMULATED_DISKS must name the file of EmulatedDisks.create");
    close(file);
    disk_count = bytes / sizeof *disks;
}

static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000000000LL + time.tv_nsec;
}

/* The usual slack of 50 us would be half of a quick force. The thread's own sleeps keep theirs. */
static void sleep_until(int64_t ns) {
    if (ns <= now()) return;
    struct timespec time = { ns / 1000000000, ns % 1000000000 };
    long slack = prctl(PR_GET_TIMERSLACK);
    prctl(PR_SET_TIMERSLACK, 1L);
    /* libfaketime, which may be preloaded too, would shift the time that the C library's function is given. */
    while (syscall(SYS_clock_nanosleep, (long) CLOCK_MONOTONIC, (long) TIMER_ABSTIME, &time, NULL) && errno == EINTR) {}
    prctl(PR_SET_TIMERSLACK, slack);
}

static struct disk *disk_of_file(int file) {
    char link[32], path[FOLDER_BYTES + 1];
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, path, FOLDER_BYTES - 1);
    if (length <= 0) return NULL;
    strcpy(path + length, "/");
    for (int i = 0; i < disk_count; i++) {
        if (!strncmp(path, disks[i].folder, strlen(disks[i].folder))) return &disks[i];
    }
    return NULL;
}

static struct disk *disk_of_address(char *at) {
    struct disk *disk = NULL;
    pthread_mutex_lock(&mappings_lock);
    for (int i = 0; i < mapping_count && !disk; i++) {
        if (mappings[i].from <= at && at < mappings[i].to) disk = mappings[i].disk;
    }
    pthread_mutex_unlock(&mappings_lock);
    return disk;
}

/* Picks one force of each run of one_in, by SplitMix64. A short measurement thus gets its share of stalls. */
static int draws_stall(struct disk *disk) {
    uint64_t one_in = disk->one_in;
    if (!one_in) return 0;
    uint64_t draw = disk->draws++;
    uint64_t bits = disk->seed + (1 + draw / one_in) * 0x9E3779B97F4A7C15;
    bits = (bits ^ bits >> 30) * 0xBF58476D1CE4E5B9;
    bits = (bits ^ bits >> 27) * 0x94D049BB133111EB;
    return draw % one_in == (bits ^ bits >> 31) % one_in;
}

/* The time runs from the start of the call, so that the cost of finding the disk favours no way of forcing. */
static void await_disk(struct disk *disk, int64_t start) {
    if (!disk) return;
    disk->forces++;
    if (draws_stall(disk)) {
        int place = disk->stalls++ % KEPT_STALLS;
        disk->kept[place].from = start;
        disk->stalled_until = disk->kept[place].to = start + disk->stall_ns;
    }
    int64_t free_at = disk->stalled_until;
    sleep_until((free_at > start ? free_at : start) + disk->force_ns);
    if (disk->hung) {
        disk->held++;
        while (disk->hung) sleep_until(now() + POLL_NS);
        disk->held--;
    }
}

static void await_force(int file) {
    int64_t start = now();
    await_disk(disk_of_file(file), start);
}

static void await_write(int file) {
    if (file < 0 || (file < MAX_FILES && !opened_to_force[file])) return;
    if (fcntl(file, F_GETFL) & O_DSYNC) await_force(file);
}

int fsync(int file) {
    await_force(file);
    return syscall(SYS_fsync, file);
}

int fdatasync(int file) {
    await_force(file);
    return syscall(SYS_fdatasync, file);
}

int msync(void *at, size_t bytes, int flags) {
    int64_t start = now();
    if (flags & MS_SYNC) await_disk(disk_of_address(at), start);
    return syscall(SYS_msync, at, bytes, flags);
}

ssize_t write(int file, const void *from, size_t bytes) {
    await_write(file);
    return syscall(SYS_write, file, from, bytes);
}

ssize_t writev(int file, const struct iovec *parts, int count) {
    await_write(file);
    return syscall(SYS_writev, file, parts, count);
}

ssize_t pwrite(int file, const void *from, size_t bytes, off_t offset) {
    await_write(file);
    return syscall(SYS_pwrite64, file, from, bytes, offset);
}

int open(const char *path, int flags, ...) {
    va_list more;
    va_start(more, flags);
    int mode = flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(more, int) : 0;
    va_end(more);
    int file = openat(AT_FDCWD, path, flags, mode);
    if (file >= 0 && file < MAX_FILES) opened_to_force[file] = (flags & O_DSYNC) != 0;
    return file;
}

void *mmap(void *wanted, size_t bytes, int protection, int flags, int file, off_t offset) {
    char *at = (char *) syscall(SYS_mmap, wanted, bytes, (long) protection, (long) flags, (long) file, offset);
    struct disk *disk = at != MAP_FAILED && flags & MAP_SHARED && file >= 0 ? disk_of_file(file) : NULL;
    if (disk) {
        pthread_mutex_lock(&mappings_lock);
        if (mapping_count == MAX_MAPPINGS) fail("a process has too many mappings: raise MAX_MAPPINGS in disks.c");
        mappings[mapping_count++] = (struct mapping) { at, at + bytes, disk };
        pthread_mutex_unlock(&mappings_lock);
    }
    return at;
}

/* A JVM unmaps a file's mapping as a whole. */
int munmap(void *at, size_t bytes) {
    pthread_mutex_lock(&mappings_lock);
    for (int i = mapping_count - 1; i >= 0; i--) {
        if (mappings[i].from == at) mappings[i] = mappings[--mapping_count];
    }
    pthread_mutex_unlock(&mappings_lock);
    return syscall(SYS_munmap, at, bytes);
}

#ifdef __GLIBC__
int open64(const char *, int, ...) __attribute__((alias("open")));
ssize_t pwrite64(int, const void *, size_t, off64_t) __attribute__((alias("pwrite")));
void *mmap64(void *, size_t, int, int, int, off64_t) __attribute__((alias("mmap")));
#endif
