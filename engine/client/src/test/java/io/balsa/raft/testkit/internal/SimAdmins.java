package io.balsa.raft.testkit.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.admin.AdminCalls;
import io.balsa.client.internal.admin.AdminLine;
import io.balsa.client.internal.caller.ClientAgent;
import io.balsa.client.internal.caller.Requester;
import io.balsa.client.internal.caller.Response;
import io.balsa.client.internal.caller.Wire;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.Scripts;
import io.balsa.raft.testkit.SimLab;

/** Gives the scripts of a lab administrators, whose real calls reach the real handlers of {@link SimPorts}. */
public final class SimAdmins {
    private final SimLab<Long> lab;
    private final SimPorts<Long> ports;

    /** Until {@link #heal}, the administrators' messages are lost, late and repeated. */
    public SimAdmins(SimLab<Long> lab, long electionTimeoutNs) {
        this.lab = lab;
        ports = new SimPorts<>(lab.insides().world(), electionTimeoutNs, Codec.LONG);
    }

    public void heal() {
        ports.heal();
    }

    public Endpoint port(int server) {
        return ports.addresses().get(server);
    }

    /** Returns where the server's peers reach it. */
    public String address(int server) {
        return lab.insides().world().network().addressOf(server);
    }

    /** Returns a client that asks this server first. */
    public Client connect(int first) {
        return new Client(first);
    }

    /** One administrator, for one script at a time. */
    public final class Client implements AdminLine, Wire {
        public final AdminCalls calls = new AdminCalls(this, lab.insides().world().newRandom());
        private final Wire wire = ports.connect(this::wake);
        private final List<Runnable> held = new ArrayList<>();
        private final ClientAgent agent;
        private Scripts.Gate news = lab.scripts().gate();
        private int holds = -1;
        private int deafTo = -1;

        private Client(int first) {
            final List<Endpoint> addresses = new ArrayList<>(ports.addresses());
            addresses.addFirst(port(first));
            agent = new ClientAgent(addresses, SimPorts.GROUP, this, lab::nowNs, lab.insides().world().newRandom());
        }

        /** Keeps the requests of this operation back. */
        public void hold(PortOperation operation) {
            holds = operation.number();
        }

        /** Loses the answers to this operation. */
        public void loseAnswers(PortOperation operation) {
            deafTo = operation.number();
        }

        public boolean holdsSome() {
            return !held.isEmpty();
        }

        /** Sends what was kept back, and hinders nothing from now on. */
        public void release() {
            holds = -1;
            deafTo = -1;
            held.forEach(Runnable::run);
            held.clear();
        }

        private void wake() {
            news.open();
        }

        @Override
        public Attempt send(Endpoint port, byte[] request, Consumer<byte[]> onAnswer) {
            final int operation = PortRequest.decode(request).operation();
            if (operation != holds) {
                return wire.send(port, request, operation == deafTo ? lost -> {} : onAnswer);
            }
            held.add(() -> wire.send(port, request, onAnswer));
            return () -> {};
        }

        @Override
        public boolean isTransferring(Endpoint port) {
            return false;
        }

        @Override
        public Response await(Function<Requester, CompletableFuture<Response>> request) {
            final CompletableFuture<Response> response = request.apply(agent.requester());
            for (agent.doWork(); !response.isDone(); agent.doWork()) {
                news = lab.scripts().gate();
                news.await(agent.dueNs() - nowNs());
            }
            return response.resultNow();
        }

        @Override
        public long nowNs() {
            return lab.nowNs();
        }
    }
}
