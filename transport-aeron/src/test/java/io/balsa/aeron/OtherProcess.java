package io.balsa.aeron;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Child;
import io.balsa.harness.Jvm;

/** A process with a link that answers what it is asked. */
final class OtherProcess implements AutoCloseable {
    private final Path base;
    private final Child process;
    private final Endpoint address;

    OtherProcess(Path base) throws IOException {
        this.base = base;
        process = Jvm.withFlags(OtherProcess.class, "-Xmx64m").with(base).errorsTo(Redirect.INHERIT).start();
        address = Endpoint.parse(process.output().readLine());
    }

    /** The process itself: says where its link is, and ends when nobody reads that any more. */
    public static void main(String[] args) throws IOException {
        try (RequestLink link = RequestLink.open("127.0.0.1", RequestLink.ANY_PORT, Path.of(args[0]),
            Optional.empty(), InetAddress::getByName, new PatientLinks(), (request, reply) -> reply.send(request));
             BufferedReader end = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            System.out.println(link.address());
            end.readLine();
        }
    }

    Endpoint address() {
        return address;
    }

    /** How many files and folders under the base are this process's. */
    long files() throws IOException {
        try (Stream<Path> all = Files.list(base)) {
            return all.filter(each -> each.getFileName().toString().contains("-" + process.pid() + "-")).count();
        }
    }

    void signal(String name) throws IOException, InterruptedException {
        process.signal(name);
    }

    void awaitEnd() throws InterruptedException {
        process.awaitExit();
    }

    @Override
    public void close() {
        process.close();
    }
}
