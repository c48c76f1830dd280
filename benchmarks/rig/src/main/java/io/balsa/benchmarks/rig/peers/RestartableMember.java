package io.balsa.benchmarks.rig.peers;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;

import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.Command;

/** Starts and stops a member in this JVM as {@link HostedJvms} asks, with one connection for each request. */
final class RestartableMember implements Member {
    /** Begins the answer to a request that has failed. */
    static final String FAILED = "failed: ";

    /** What the measuring process asks for. */
    enum Request { START, START_WITH_SNAPSHOTS, STOP, COMPACT, PROGRESS }

    private final Contender contender;
    private final int id;
    private final Setting setting;
    private final Answers answers;
    private volatile Optional<Member> running = Optional.empty();

    RestartableMember(Contender contender, int id, Setting setting, Answers answers) {
        this.contender = contender;
        this.id = id;
        this.setting = setting;
        this.answers = answers;
    }

    /** Answers requests until the process ends. */
    void serve() {
        try (ServerSocket server = new ServerSocket()) {
            server.bind(new InetSocketAddress(Ports.host(id), Ports.of(id, Ports.CONTROL)));
            while (true) {
                try (Socket caller = server.accept()) {
                    final Request request = Request.valueOf(new DataInputStream(caller.getInputStream()).readUTF());
                    new DataOutputStream(caller.getOutputStream()).writeUTF(answer(request));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String answer(Request request) {
        try {
            switch (request) {
                case START -> running = Optional.of(contender.member(id, setting, answers));
                case START_WITH_SNAPSHOTS ->
                    running = Optional.of(contender.member(id, setting.withSnapshots(), answers));
                case STOP -> close();
                case COMPACT -> running.orElseThrow().compact();
                case PROGRESS -> {
                    return running.orElseThrow().progress().line();
                }
            }
            return "";
        } catch (Exception e) {
            return FAILED + e;
        }
    }

    @Override
    public boolean leads() {
        return running.filter(Member::leads).isPresent();
    }

    @Override
    public boolean propose(int slot, Command command) throws Exception {
        return running.orElseThrow().propose(slot, command);
    }

    @Override
    public void close() {
        final Optional<Member> stopping = running;
        running = Optional.empty();
        stopping.ifPresent(Member::close);
    }
}
