package io.balsa.mapreduce.worker;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/** Names this process so that an operator finds it. */
final class ProcessName {
    private ProcessName() {
    }

    /** Returns {@code pid@host}. The kernel is asked first, since the JDK waits for a name server. */
    static String read() {
        try {
            return ProcessHandle.current().pid() + "@" + Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException notLinux) {
            return ManagementFactory.getRuntimeMXBean().getName();
        }
    }
}
