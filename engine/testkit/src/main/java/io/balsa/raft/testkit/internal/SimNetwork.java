package io.balsa.raft.testkit.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Simulates the network between the nodes {@code 0..nodes-1}. A frame outlives the process that sent it, and is
 * delivered to the process that runs at its destination when it arrives.
 *
 * <p>Each node has an address, a text that {@link #move} changes. A process that connects knows where all nodes are at
 * that moment, and follows one that moves only when {@link Transport#locate} tells it. So a group may begin with fewer
 * nodes than there are.
 */
public final class SimNetwork {
    /** Watches frames as they leave and arrive. */
    public interface Observer {
        /** Watches nothing. */
        Observer NONE = new Observer() {
        };

        default void onSend(int from, int to, DirectBuffer buffer, int offset, int length) {
        }

        /** Follows {@link #onSend}, with the same array that {@link #onDeliver} or {@link #onLost} gets later. */
        default void onDepart(int from, int to, byte[] frame) {
        }

        default void onDeliver(int from, int to, byte[] frame) {
        }

        default void onLost(int from, int to, byte[] frame) {
        }
    }

    /** Decides each frame's delay or loss, in place of {@link Faults.Network}. A cut link still loses every frame. */
    public interface Rule {
        /** The result of {@link #onOffer} for a frame that is lost. */
        long LOST = -1;

        /** Returns how many nanoseconds an offered frame travels, or {@link #LOST}. */
        long onOffer(int from, int to, DirectBuffer buffer, int offset, int length);

        /** Called when a frame has arrived, before its receiver polls it. */
        default void onArrival(int from, int to, byte[] frame) {
        }
    }

    private static final int MARGIN = 40;
    /** The value of {@code Address.move} for a second process with a node's id; see {@link #connectBeside}. */
    private static final int BESIDE = 0;

    /**
     * Identifies a current or former address of a node.
     *
     * @param move 1 for the node's first address, and one more after each move
     */
    private record Address(int node, int move, String text) {
        private static final Pattern TEXT = Pattern.compile("n(\\d{1,5})/(\\d{1,9})");

        private Address(int node, int move) {
            this(node, move, "n" + node + '/' + move);
        }

        private static Address parse(String text, int nodes) {
            final Matcher matcher = TEXT.matcher(text);
            if (!matcher.matches() || Integer.parseInt(matcher.group(1)) >= nodes) {
                throw new IllegalArgumentException("address: such as n0/1, of one of " + nodes + " nodes, not '" + text
                    + "'");
            }
            return new Address(Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2)));
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** A frame that has arrived and waits for its receiver to poll. */
    private static final class Arrived {
        /** The value of {@code pair} for a frame that counts against no window. */
        private static final int UNCOUNTED = -1;

        private final int pair;
        private final byte[] frame;

        private Arrived(int pair, byte[] frame) {
            this.pair = pair;
            this.frame = frame;
        }
    }

    private final int nodes;
    private final int[] maxFrameLength;
    private final int[] windowBytes;
    private final Schedule schedule;
    private final RandomGenerator random;
    private final Observer observer;
    private final Endpoint[] endpoints;
    private final Endpoint[] beside;
    /** Selects the nodes that exchange frames with the processes in {@link #beside}. */
    private IntPredicate meetsThoseBeside = node -> false;
    /** Selects, for a node, the peers that its next process knows from the start. */
    private IntFunction<IntPredicate> firstPeers = node -> peer -> true;
    private final Address[] addresses;
    private final boolean[][] cut;
    private final long[][] lastArrival;
    private final int[][] inFlight;
    private Faults.Network faults;
    private Rule rule;
    private IntConsumer onPortChanged = node -> {};
    /** Each node's outgoing link; empty until {@link #setLink}. */
    private final List<SimUplink> uplinks = new ArrayList<>();
    private long sent;
    private long bytesOverLinks;
    private long lost;

    /**
     * Creates a network to which no process is connected yet.
     *
     * @param nodes          the number of nodes, including those that join later
     * @param maxFrameLength the longest frame of each stream
     * @param windowBytes    for each stream, the unpolled bytes to one node above which offers are
     *                       {@code BACK_PRESSURED}
     */
    public SimNetwork(int nodes, int[] maxFrameLength, int[] windowBytes, Schedule schedule, RandomGenerator random,
                      Faults.Network faults, Observer observer) {
        this.nodes = nodes;
        this.maxFrameLength = maxFrameLength.clone();
        this.windowBytes = windowBytes.clone();
        this.schedule = schedule;
        this.random = random;
        this.faults = faults;
        this.observer = observer;
        this.endpoints = new Endpoint[nodes];
        this.beside = new Endpoint[nodes];
        this.addresses = new Address[nodes];
        Arrays.setAll(addresses, node -> new Address(node, 1));
        this.cut = new boolean[nodes][nodes];
        this.lastArrival = new long[nodes * nodes][Transport.STREAMS];
        this.inFlight = new int[nodes * nodes][Transport.STREAMS];
    }

    /** Connects a new process of {@code node}, in place of its former one. */
    Endpoint connect(int node, KillSwitch killSwitch, Runnable wake) {
        disconnect(node);
        endpoints[node] = new Endpoint(node, killSwitch, wake);
        onPortChanged.accept(node);
        return endpoints[node];
    }

    /** Connects a process that is never killed. */
    public Transport connect(int node) {
        return connect(node, new KillSwitch(), () -> {});
    }

    /**
     * Connects a second process with this id, at an address of its own. No observer sees its frames.
     *
     * @param companions the ids for which it addresses the second process instead of the node
     * @param meets      whether a node exchanges frames with second processes now
     */
    Transport connectBeside(int node, List<Integer> companions, IntPredicate meets) {
        final Endpoint endpoint = new Endpoint(node, new KillSwitch(), () -> {});
        companions.forEach(other -> endpoint.known[other] = new Address(other, BESIDE));
        meetsThoseBeside = meets;
        beside[node] = endpoint;
        return endpoint;
    }

    /** Disconnects the node's process, and drops the frames that it has not polled. */
    public void disconnect(int node) {
        if (endpoints[node] != null) {
            endpoints[node].clear();
            endpoints[node] = null;
            onPortChanged.accept(node);
        }
    }

    int size() {
        return nodes;
    }

    boolean isConnected(int node) {
        return endpoints[node] != null;
    }

    /** Sets what is called with a node's id after its process has connected or disconnected. */
    void whenPortChanges(IntConsumer action) {
        onPortChanged = action;
    }

    /** Gives the process of {@code node}, if there is one, a crash hint about {@code peer}, or withdraws that. */
    void hint(int node, int peer, boolean isDown) {
        if (isConnected(node) && node != peer && hasHint(node, peer) != isDown) {
            endpoints[node].hints.set(peer, isDown);
            endpoints[node].wake.run();
        }
    }

    boolean hasHint(int node, int peer) {
        return isConnected(node) && peer >= 0 && endpoints[node].hints.get(peer);
    }

    /** Lets later processes know only these peers at first. As over UDP, an offer to one never located throws. */
    void limitFirstPeers(IntFunction<IntPredicate> peersOfNode) {
        firstPeers = peersOfNode;
    }

    /** Returns the peers for which a real transport of this node's process would hold buffers now. */
    Set<Integer> peersOf(int node) {
        final Set<Integer> peers = peersEverOf(node);
        peers.removeIf(peer -> endpoints[node].known[peer] == null);
        return peers;
    }

    /** Returns the peers that this node's process has known at any time. */
    Set<Integer> peersEverOf(int node) {
        final Set<Integer> peers = new TreeSet<>();
        endpoints[node].wasKnown.stream().filter(peer -> peer != node).forEach(peers::add);
        return peers;
    }

    /** Returns the node's current address, in the form that {@link Transport#locate} takes. */
    public String addressOf(int node) {
        return addresses[node].toString();
    }

    /**
     * Gives this node another address. Frames to the former one are lost from now on, also those under way.
     *
     * @return the new address
     */
    public String move(int node) {
        addresses[node] = new Address(node, addresses[node].move + 1);
        return addressOf(node);
    }

    /** Cuts a link in one direction. Frames in flight on it are lost too. */
    public void cut(int from, int to) {
        cut[from][to] = true;
    }

    /** Undoes a {@link #cut}, in the same direction only. */
    public void join(int from, int to) {
        cut[from][to] = false;
    }

    /** Undoes every cut. */
    public void heal() {
        for (final boolean[] row : cut) {
            Arrays.fill(row, false);
        }
    }

    /** Returns the sender and the receiver of each link that is cut. */
    List<List<Integer>> cuts() {
        final List<List<Integer>> links = new ArrayList<>();
        for (int from = 0; from < nodes; from++) {
            for (int to = 0; to < nodes; to++) {
                if (cut[from][to] && from != to) {
                    links.add(List.of(from, to));
                }
            }
        }
        return links;
    }

    void setFaults(Faults.Network faults) {
        this.faults = faults;
    }

    /** Lets {@code rule} decide each later frame's delay or loss. Only a full window then refuses an offer. */
    public void setRule(Rule rule) {
        this.rule = rule;
    }

    /**
     * Makes each node send over its own {@code link}, through a transport that keeps order. A loss costs a round trip
     * for its repair; only a cut or the end of a process leaves a gap.
     */
    void setLink(SimLink link) {
        while (uplinks.size() < nodes) {
            final int node = uplinks.size();
            uplinks.add(new SimUplink(link, nodes, schedule, () -> {
                if (endpoints[node] != null) {
                    endpoints[node].wake.run();
                }
            }));
        }
        uplinks.forEach(uplink -> uplink.setLink(link));
    }

    /** As {@link SimUplink#stall}. */
    void stall(int node, long ns) {
        uplinks.get(node).stall(ns);
    }

    /** The bytes of all frames that were accepted since {@link #setLink}. */
    long bytesOverLinks() {
        return bytesOverLinks;
    }

    long sent() {
        return sent;
    }

    long lost() {
        return lost;
    }

    /** Returns whether a frame would be lost if it arrived now. */
    private boolean isLost(int from, Address address) {
        final int to = address.node;
        return endpoints[to] == null || cut[from][to] || address.move != addresses[to].move;
    }

    private int send(Endpoint sender, Address address, int stream, DirectBuffer buffer, int offset, int length) {
        final int from = sender.node;
        final int to = address.node;
        final int pair = from * nodes + to;
        if (sender.isBeside() || address.move == BESIDE) {
            return sendBeside(sender, address, stream, buffer, offset, length);
        }
        if (rule != null) {
            return sendByRule(sender, address, stream, buffer, offset, length);
        }
        // A transport that is delivering refuses only for a full window, and wakes its node when that opens.
        final boolean isIdle = sender.undeliveredBytes(to, stream) == 0;
        if (isIdle && isLost(from, address) && random.nextDouble() < faults.notConnected()) {
            return Transport.NOT_CONNECTED;
        }
        final boolean isFull =
            uplinks.isEmpty() ? inFlight[pair][stream] > windowBytes[stream] : uplinks.get(from).isFull(to, stream);
        if (isFull || (isIdle && random.nextDouble() < faults.refuse())) {
            return Transport.BACK_PRESSURED;
        }
        observer.onSend(from, to, buffer, offset, length);
        sent++;
        final byte[] frame = new byte[length];
        buffer.getBytes(offset, frame);
        observer.onDepart(from, to, frame);
        if (!uplinks.isEmpty()) {
            sendOverLink(sender, address, stream, frame);
        } else if (random.nextDouble() < faults.loss()) {
            lose(from, to, frame);
        } else {
            final int copies = random.nextDouble() < faults.duplicate() ? 2 : 1;
            for (int copy = 0; copy < copies; copy++) {
                schedule.at(drawArrival(sender.heldUntil, length, lastArrival[pair], stream),
                    () -> arrive(from, address, stream, frame));
                inFlight[pair][stream] += length;
            }
        }
        return Transport.ACCEPTED;
    }

    private int sendBeside(Endpoint sender, Address address, int stream, DirectBuffer buffer, int offset, int length) {
        final byte[] frame = new byte[length];
        buffer.getBytes(offset, frame);
        final boolean isFromBeside = sender.isBeside();
        schedule.after(random.nextLong(faults.minDelayNs(), faults.maxDelayNs() + 1), () -> {
            final Endpoint receiver = address.move == BESIDE ? beside[address.node] : endpoints[address.node];
            final boolean passes = address.move == BESIDE ? isFromBeside || meetsThoseBeside.test(sender.node)
                : !isLost(sender.node, address) && meetsThoseBeside.test(address.node);
            if (receiver != null && passes && random.nextDouble() >= faults.loss()) {
                receiver.inbox.get(stream).add(new Arrived(Arrived.UNCOUNTED, frame));
                receiver.wake.run();
            }
        });
        return Transport.ACCEPTED;
    }

    private void sendOverLink(Endpoint sender, Address address, int stream, byte[] frame) {
        final SimUplink uplink = uplinks.get(sender.node);
        final long repairNs = random.nextDouble() < faults.loss() ? uplink.roundTripNs() : 0;
        bytesOverLinks += frame.length;
        inFlight[sender.node * nodes + address.node][stream] += frame.length;
        uplink.send(address.node, stream, frame.length, Math.max(0, sender.heldUntil - schedule.now()) + repairNs,
            () -> arrive(sender.node, address, stream, frame));
    }

    private int sendByRule(Endpoint sender, Address address, int stream, DirectBuffer buffer, int offset, int length) {
        final int from = sender.node;
        final int to = address.node;
        final int pair = from * nodes + to;
        if (inFlight[pair][stream] > windowBytes[stream]) {
            return Transport.BACK_PRESSURED;
        }
        observer.onSend(from, to, buffer, offset, length);
        sent++;
        final long travelNs = rule.onOffer(from, to, buffer, offset, length);
        final byte[] frame = new byte[length];
        buffer.getBytes(offset, frame);
        observer.onDepart(from, to, frame);
        if (travelNs == Rule.LOST || isLost(from, address)) {
            lose(from, to, frame);
        } else {
            inFlight[pair][stream] += length;
            schedule.at(Math.max(schedule.now(), sender.heldUntil) + travelNs,
                () -> arrive(from, address, stream, frame));
        }
        return Transport.ACCEPTED;
    }

    private long drawArrival(long heldUntil, int length, long[] streamArrivals, int stream) {
        final long leaves = Math.max(schedule.now(), heldUntil);
        // about 10 Gbit/s
        long arrival = leaves + length + random.nextLong(faults.minDelayNs(), faults.maxDelayNs() + 1);
        if (random.nextDouble() < faults.longDelay()) {
            return arrival + random.nextLong(faults.maxLongDelayNs());
        }
        if (random.nextDouble() >= faults.overtake()) {
            arrival = Math.max(arrival, streamArrivals[stream] + 1);
            streamArrivals[stream] = arrival;
        }
        return arrival;
    }

    private void arrive(int from, Address address, int stream, byte[] frame) {
        final int to = address.node;
        final Endpoint receiver = endpoints[to];
        final int pair = from * nodes + to;
        if (isLost(from, address)) {
            inFlight[pair][stream] -= frame.length;
            lose(from, to, frame);
            return;
        }
        observer.onDeliver(from, to, frame);
        if (rule != null) {
            rule.onArrival(from, to, frame);
        }
        receiver.inbox.get(stream).add(new Arrived(pair, frame));
        receiver.wake.run();
    }

    private void lose(int from, int to, byte[] frame) {
        lost++;
        observer.onLost(from, to, frame);
    }

    /** One process's side of the network. */
    final class Endpoint implements Transport {
        private final int node;
        private final KillSwitch killSwitch;
        private final Runnable wake;
        /** Where each peer is, as far as this process knows; null for one that is forgotten. */
        private final Address[] known = new Address[nodes];
        private final BitSet wasKnown = new BitSet();
        private final BitSet hints = new BitSet();
        private final List<Queue<Arrived>> inbox = List.of(new ArrayDeque<>(), new ArrayDeque<>(), new ArrayDeque<>());
        private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[4096]);
        private long heldUntil;
        private boolean isWatching;

        private Endpoint(int node, KillSwitch killSwitch, Runnable wake) {
            this.node = node;
            this.killSwitch = killSwitch;
            this.wake = wake;
            IntStream.range(0, nodes).filter(firstPeers.apply(node)).forEach(wasKnown::set);
            wasKnown.stream().forEach(peer -> known[peer] = addresses[peer]);
        }

        private boolean isBeside() {
            return beside[node] == this;
        }

        private void release(Arrived arrived, int stream) {
            if (arrived.pair != Arrived.UNCOUNTED) {
                inFlight[arrived.pair][stream] -= arrived.frame.length;
            }
        }

        /** Delays the departure of new frames until {@code time}, since the process is blocked until then. */
        void holdUntil(long time) {
            heldUntil = time;
        }

        @Override
        public int maxFrameLength(int stream) {
            if (stream < 0 || stream >= STREAMS) {
                throw new IllegalArgumentException("there is no stream " + stream);
            }
            return maxFrameLength[stream];
        }

        @Override
        public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
            requirePeer(to);
            if (!wasKnown.get(to)) {
                throw new IllegalArgumentException("node " + node + " has never located node " + to);
            }
            if (length > maxFrameLength[stream]) {
                throw new IllegalArgumentException("frame of " + length + " bytes, at most "
                    + maxFrameLength[stream] + " fit on stream " + stream);
            }
            killSwitch.onCall();
            return (endpoints[node] == this || isBeside()) && known[to] != null
                ? send(this, known[to], stream, buffer, offset, length) : NOT_CONNECTED;
        }

        @Override
        public int offerAt(int id, String address, DirectBuffer buffer, int offset, int length) {
            requirePeer(id);
            final Address there = Address.parse(address, nodes);
            killSwitch.onCall();
            return endpoints[node] == this || isBeside() ? send(this, there, CONTROL, buffer, offset, length)
                : NOT_CONNECTED;
        }

        @Override
        public void watchPeers() {
            isWatching = true;
        }

        @Override
        public boolean isDown(int peer) {
            return isWatching && peer >= 0 && hints.get(peer);
        }

        @Override
        public long roundTripNs(int peer) {
            return uplinks.isEmpty() ? 0 : uplinks.get(node).roundTripNs();
        }

        @Override
        public long undeliveredBytes(int peer, int stream) {
            return uplinks.isEmpty() || isBeside() ? 0 : uplinks.get(node).undeliveredBytes(peer, stream);
        }

        @Override
        public String addressOf(int member) {
            if (member == node) {
                return isBeside() ? new Address(node, BESIDE).toString() : SimNetwork.this.addressOf(node);
            }
            return member >= 0 && member < nodes && known[member] != null ? known[member].toString() : "";
        }

        @Override
        public boolean locate(int peer, String address) {
            requirePeer(peer);
            known[peer] = Address.parse(address, nodes);
            wasKnown.set(peer);
            return true;
        }

        @Override
        public AddressMatch compareAddresses(String wanted, String listed) {
            return Transport.super.compareAddresses(Address.parse(wanted, nodes).toString(), listed);
        }

        @Override
        public void forget(int peer) {
            requirePeer(peer);
            known[peer] = null;
        }

        private void requirePeer(int id) {
            if (id < 0 || id >= nodes || id == node) {
                throw new IllegalArgumentException("node " + id + " is no peer of node " + node);
            }
        }

        @Override
        public int poll(FrameHandler handler, int limit) {
            int delivered = 0;
            for (int stream = 0; stream < STREAMS; stream++) {
                final Queue<Arrived> queue = inbox.get(stream);
                for (int i = 0; i < limit && !queue.isEmpty(); i++) {
                    final Arrived arrived = queue.remove();
                    release(arrived, stream);
                    delivered++;
                    deliver(arrived.frame, handler);
                }
            }
            return delivered;
        }

        private void deliver(byte[] frame, FrameHandler handler) {
            if (scratch.capacity() < frame.length + MARGIN) {
                scratch.wrap(new byte[2 * frame.length + MARGIN]);
            }
            scratch.putBytes(MARGIN, frame);
            handler.onFrame(scratch, MARGIN, frame.length);
            // Exposes a handler that keeps the buffer beyond the call.
            scratch.setMemory(MARGIN, Math.min(frame.length, 256), (byte) 0x5A);
        }

        private void clear() {
            for (int stream = 0; stream < STREAMS; stream++) {
                for (final Arrived arrived : inbox.get(stream)) {
                    release(arrived, stream);
                }
                inbox.get(stream).clear();
            }
        }

        @Override
        public int doWork() {
            return 0;
        }

        @Override
        public void close() {
            if (endpoints[node] == this) {
                disconnect(node);
            } else if (isBeside()) {
                beside[node] = null;
            }
        }
    }
}
