package io.balsa.kv.resp;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Asks the node that the client is connected to, after all requests before it are answered. Names and patterns hold one
 * character for each byte that the client sent.
 */
public sealed interface NodeRequest extends Request {
    /** {@code INFO}, with the sections in lower case. */
    record Info(List<String> sections) implements NodeRequest {
    }

    /** {@code ROLE}. */
    record Role() implements NodeRequest {
    }

    /** {@code CONFIG GET}. */
    record Config(List<String> patterns) implements NodeRequest {
    }

    /**
     * {@code WAIT}, or {@code WAITAOF} if {@code onDisk}: waits until enough members hold the client's writes.
     *
     * @param leaders 1 if the leader must have forced them (Redis' {@code numlocal}), and otherwise 0
     * @param followers how many followers must hold them
     * @param timeoutMs the longest wait, or 0 for no limit
     */
    record Wait(boolean onDisk, long leaders, long followers, long timeoutMs) implements NodeRequest {
    }

    /** {@code CLIENT INFO}. */
    record ClientInfo() implements NodeRequest {
    }

    /**
     * {@code CLIENT LIST} or {@code KILL}.
     *
     * @param filter the accepted values by field of {@code CLIENT LIST}, such as "addr"; a client must match every
     *     field
     * @param includesCaller whether the client that asks can match too
     */
    record Clients(Action action, Map<String, Set<String>> filter, boolean includesCaller) implements NodeRequest {
        /** Says what is done with the clients; {@code KILL_ONE} is the old form, which names only an address. */
        public enum Action {
            LIST, KILL, KILL_ONE
        }
    }

    /** Names the subcommands of {@code SENTINEL}; {@code MASTER_ADDRESS} is GET-MASTER-ADDR-BY-NAME. */
    enum Sentinel implements NodeRequest {
        MASTERS, MASTER, MASTER_ADDRESS, REPLICAS, SENTINELS, MYID;

        /** Clients know every cluster by this name, the default of Sentinel. */
        public static final String MASTER_NAME = "mymaster";
        /** The channels of Sentinel that libraries ask for, also in the spellings of node-redis. */
        private static final Pattern EVENTS = Pattern.compile("switch-master|([-+]|\\[-\\+])"
            + "(switch-master|[so]down|slave|sentinel|reboot|failover-end|(slave|replica)-reconf-done)");

        /** Tells whether {@code channel} names one of Sentinel's events, such as {@code +switch-master}. */
        public static boolean isEvent(String channel) {
            return EVENTS.matcher(channel).matches();
        }
    }

    /** {@code SUBSCRIBE}, or {@code PSUBSCRIBE} if {@code patterns} is true. */
    record Subscribe(boolean patterns, List<String> names) implements NodeRequest {
        /** Tells whether the client asks for events of Sentinel only, which need neither a leader nor a right. */
        public boolean isForEvents() {
            return names.stream().allMatch(Sentinel::isEvent);
        }
    }

    /** {@code UNSUBSCRIBE}, or {@code PUNSUBSCRIBE} if {@code patterns} is true. Empty {@code names} means all. */
    record Unsubscribe(boolean patterns, List<String> names) implements NodeRequest {
    }

    /** {@code PUBSUB}. {@code names} has one pattern for CHANNELS, the channels for NUMSUB, and else nothing. */
    record PubSub(Question question, List<String> names) implements NodeRequest {
        /** Names the subcommand, or {@code BALSA.PATTERNS}, which lists the patterns that NUMPAT counts. */
        public enum Question {
            CHANNELS, NUMSUB, NUMPAT, PATTERNS
        }
    }
}
