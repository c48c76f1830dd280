package io.balsa.benchmarks.rig.peers;

import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.Await;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Subject;
import org.jgroups.JChannel;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;

/**
 * A node of jgroups-raft over TCP with its file log. It takes a snapshot only when it is asked to.
 * The transport follows JGroups's tcp-low-latency.xml, the credits its tcp.xml, and the rest the project's own
 * raft.xml. The log's cache holds all entries under way, so that applying them reads no file.
 */
final class JgroupsMember implements Member {
    @SuppressWarnings("InlineFormatString") // it is longer than the method that uses it
    private static final String STACK = """
        <config xmlns="urn:org:jgroups">
          <TCP bind_addr="%12$s" bind_port="%1$d" port_range="0" diag.enabled="false"
               tcp_nodelay="true" %11$s/>
          <TCPPING initial_hosts="%2$s" port_range="0"/>
          <MERGE3 max_interval="2000" min_interval="500"/>
          <FD_SOCK2 bind_addr="%12$s"/>
          <FD_ALL3 timeout="%6$d" interval="%7$d"/>
          <VERIFY_SUSPECT2 timeout="%8$d"/>
          <pbcast.NAKACK2 xmit_interval="500" use_mcast_xmit="false"/>
          <UNICAST3 xmit_interval="500" conn_expiry_timeout="0"/>
          <pbcast.STABLE desired_avg_gossip="50000" max_bytes="4M"/>
          <pbcast.GMS print_local_addr="false" join_timeout="500" view_ack_collection_timeout="100"/>
          <UFC max_credits="10M" min_threshold="0.4"/>
          <MFC max_credits="10M" min_threshold="0.4"/>
          <FRAG4 frag_size="60K"/>
          <raft.ELECTION vote_timeout="%9$d"/>
          <raft.RAFT members="A,B,C" raft_id="%3$s" log_dir="%4$s" log_use_fsync="%5$s" max_log_size="%10$d"
                     max_log_cache_size="16384"/>
          <raft.REDIRECT/>
        </config>
        """;
    /** Left out where leaders are killed: with these, the group took no write for a minute after a kill. */
    private static final String LOW_LATENCY = "bundler_type=\"no-bundler\" thread_pool.enabled=\"false\"";
    private static final long NEVER_CUT = 1L << 40;
    /** Reads reach the state machine as commands do; this one is shorter than any key. */
    private static final byte[] QUERY = new byte[1];

    private final Answers answers;
    private final RaftHandle handle;
    private final Path lastJoined;

    JgroupsMember(int id, Setting setting, Answers answers) throws Exception {
        this(id, setting, answers, new Replica(new SmallMap(setting.counter(id))));
    }

    JgroupsMember(int id, Setting setting, Answers answers, StateMachine machine) throws Exception {
        this.answers = answers;
        final boolean soon = setting.shortTimeouts();
        final Path home = Files.createDirectories(setting.home(id));
        final String stack = String.format(Locale.ROOT, STACK, Ports.of(id, 0),
            Ports.forAll(member -> Ports.host(member) + '[' + Ports.of(member, 0) + ']', ","), name(id), home,
            setting.forced(), soon ? 300 : 40_000, soon ? 50 : 8_000, soon ? 150 : 1_500, soon ? 150 : 600, NEVER_CUT,
            setting.kills() == Setting.Kills.NONE ? LOW_LATENCY : "", Ports.host(id));
        final JChannel channel = new JChannel(new ByteArrayInputStream(stack.getBytes(StandardCharsets.UTF_8)));
        channel.setName(name(id));
        handle = new RaftHandle(channel, machine);
        lastJoined = joined(setting, Subject.NODES - 1);
        if (id > 0) {
            // Members that connect at once may found several groups, which take seconds to merge.
            Await.first(List.of(joined(setting, id - 1)), Files::exists, "member " + (id - 1) + " to join");
        }
        channel.connect("rig");
        Files.writeString(joined(setting, id), "");
    }

    /** Returns the file that a member leaves when it has joined. It outlasts a kill, so a failover waits for none. */
    private static Path joined(Setting setting, int id) {
        return setting.memory().resolve("joined" + id);
    }

    private static String name(int id) {
        return String.valueOf((char) ('A' + id));
    }

    /**
     * Holds the caller back until all members have joined. The leader resends entries only after a second without any
     * request, so under load a member that has missed the first entry would never get one.
     */
    @Override
    public boolean leads() {
        return handle.isLeader() && Files.exists(lastJoined);
    }

    @Override
    public boolean propose(int slot, Command command) {
        return answer(slot, set(command.bytes()));
    }

    /** Hands over a write, and returns the future of its reply. Throws if the node refuses it at once. */
    CompletableFuture<byte[]> set(byte[] command) {
        try {
            return handle.setAsync(command, 0, command.length);
        } catch (Exception e) {
            throw new IllegalStateException("jgroups-raft refused a write: " + e, e);
        }
    }

    @Override
    public boolean read(int slot) throws Exception {
        return answer(slot, handle.getAsync(QUERY, 0, QUERY.length));
    }

    /** Answers the slot when the call ends. Returns true, since the call was taken. */
    boolean answer(int slot, CompletableFuture<byte[]> call) {
        final CompletableFuture<byte[]> unused = call.whenComplete((reply, failure) -> {
            if (failure == null) {
                answers.done(slot);
            } else {
                answers.failed(slot, failure.toString());
            }
        });
        return true;
    }

    @Override
    public void snapshot() throws Exception {
        handle.snapshot();
    }

    @Override
    public void close() {
        handle.channel().close();
    }

    static byte[] readState(DataInput in) throws IOException {
        final byte[] state = new byte[in.readInt()];
        in.readFully(state);
        return state;
    }

    static void writeState(byte[] state, DataOutput out) throws IOException {
        out.writeInt(state.length);
        out.write(state);
    }

    private record Replica(SmallMap map) implements StateMachine {
        @Override
        public byte[] apply(byte[] data, int offset, int length, boolean serializeResponse) {
            final long reply = length == QUERY.length ? 0 : map.put(data, offset, length);
            return ByteBuffer.allocate(Long.BYTES).putLong(0, reply).array();
        }

        @Override
        public void readContentFrom(DataInput in) throws IOException {
            map.readFrom(new ByteArrayInputStream(readState(in)));
        }

        @Override
        public void writeContentTo(DataOutput out) throws IOException {
            writeState(map.toBytes(), out);
        }
    }
}
