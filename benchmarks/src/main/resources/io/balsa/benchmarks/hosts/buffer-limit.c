/*
 * Caps the socket buffers that a process asks for at LIMIT bytes, as net.core.rmem_max and wmem_max do. It is a
 * preloaded library because all namespaces share those two settings with the computer.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <sys/socket.h>

int setsockopt(int socket, int level, int option, const void *value, socklen_t size) {
    __typeof__(setsockopt) *original = dlsym(RTLD_NEXT, "setsockopt");
    if (level != SOL_SOCKET || (option != SO_RCVBUF && option != SO_SNDBUF) || size != sizeof(unsigned)) {
        return original(socket, level, option, value, size);
    }
    const unsigned asked = *(const unsigned *) value;
    const unsigned granted = asked < LIMIT ? asked : LIMIT;
    return original(socket, level, option, &granted, size);
}
