package io.balsa.benchmarks.rig.peers;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.rig.load.Await;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.peers.RestartableMember.Request;

/** Runs a {@link RestartableMember} on each host. The JVMs outlive their members, and so stay warm. */
public final class HostedJvms implements HostedMembers {
    private static final int TIMEOUT_MS = 30_000;

    private final Processes processes;

    public HostedJvms(Hosts hosts, Contender contender, Setting setting) {
        processes = new Processes(id -> hosts.on(id, Processes.jvm(contender, id, setting)));
    }

    @Override
    public void start(int id, boolean snapshots) throws IOException, InterruptedException {
        if (!processes.isAlive(id)) {
            processes.start(id);
            Await.first(List.of(id), HostedJvms::listens, "the JVM of member " + id, Duration.ofMillis(20));
        }
        ask(id, snapshots ? Request.START_WITH_SNAPSHOTS : Request.START);
    }

    private static boolean listens(int id) {
        try {
            ask(id, Request.STOP);
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    @Override
    public void stop(int id) {
        try {
            if (processes.isAlive(id)) {
                ask(id, Request.STOP);
            }
        } catch (IOException e) {
            System.err.println("rig: member " + id + " did not stop (" + e.getMessage() + "): it gets a cold JVM");
            processes.kill(id);
        }
    }

    @Override
    public Optional<Progress> progress(int id) {
        try {
            return Optional.of(Progress.parse(ask(id, Request.PROGRESS)));
        } catch (IOException down) {
            return Optional.empty();
        }
    }

    @Override
    public void compact(int leader, int absent) throws IOException {
        ask(leader, Request.COMPACT);
    }

    private static String ask(int id, Request request) throws IOException {
        try (Socket socket = new Socket(Ports.host(id), Ports.of(id, Ports.CONTROL))) {
            socket.setSoTimeout(TIMEOUT_MS);
            new DataOutputStream(socket.getOutputStream()).writeUTF(request.name());
            final String answer = new DataInputStream(socket.getInputStream()).readUTF();
            if (answer.startsWith(RestartableMember.FAILED)) {
                throw new IOException("member " + id + " " + answer);
            }
            return answer;
        }
    }

    @Override
    public Subject client() {
        return new GateSubject(Nodes.RUNNING, true);
    }

    @Override
    public long cpuNs() {
        return processes.otherCpuNs();
    }

    @Override
    public void close() {
        processes.close();
    }
}
