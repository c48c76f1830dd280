package io.balsa.benchmarks.rig.peers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import io.balsa.benchmarks.rig.load.Subject;

/** Programs beside this one that are measured as they are: Balsa's own launcher and redis-server; see EtcdProgram. */
final class Programs {
    /** The port of a Balsa node for its clients; peers have the first two. */
    private static final int CLIENTS = 5;

    private Programs() {
    }

    /** Where a program is: the property {@code rig.NAME} says so, or it is on the PATH. */
    static Optional<Path> find(String name) {
        final String named = System.getProperty("rig." + name, "");
        if (!named.isEmpty()) {
            return Optional.of(Path.of(named));
        }
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(":"))
            .map(folder -> Path.of(folder, name)).filter(Files::isExecutable).findFirst();
    }

    private static String found(String name) {
        return find(name).orElseThrow(() -> new IllegalStateException(name + " is not on the PATH")).toString();
    }

    /** Servers without a password take clients on loopback, whatever address their peers use. */
    private static String resp(int id, int number) {
        return "127.0.0.1:" + Ports.of(id, number);
    }

    /** Three nodes as users start them, without a key. */
    static Subject balsa(Setting setting, RespSubject.Writes writes) {
        final String members = Ports.forAll(id -> id + "=" + Ports.address(id, 0), ",");
        return new RespSubject(new Processes(id -> List.of(found("balsa"), "node", "--insecure",
            "--id", String.valueOf(id), "--members", members, "--resp-port", String.valueOf(Ports.of(id, CLIENTS)),
            "--dir", setting.home(id).toString(), "--bootstrap", "--stop-with-parent")),
            List.of(resp(0, CLIENTS), resp(1, CLIENTS), resp(2, CLIENTS)), writes);
    }

    /** One server that forces each write before it answers. */
    static Subject redis(Setting setting) {
        return new RespSubject(new Processes(1, id -> List.of(found("redis-server"), "--bind", "127.0.0.1", "--port",
            String.valueOf(Ports.of(0, 0)), "--dir", setting.dir().toString(), "--appendonly", "yes", "--appendfsync",
            "always", "--save", "")), List.of(resp(0, 0)), RespSubject.Writes.SET);
    }
}
