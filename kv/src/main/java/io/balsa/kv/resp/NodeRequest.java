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

    /** {@code WAIT}, or {@code WAITAOF} if {@code onDisk}. A timeout of 0 never ends. */
    record Wait(boolean onDisk, long leaders, long followers, long timeoutMs) implements NodeRequest {
    }

    /** {@code CLIENT INFO}. */
    record ClientInfo() implements NodeRequest {
    }

    /** {@code CLIENT LIST} or {@code KILL}, for the clients that have one of the given values in each given field. */
    record Clients(Action action, Map<String, Set<String>> filter, boolean includesCaller) implements NodeRequest {
        /** Says what is done with the clients; {@code KILL_ONE} is the old form, which names only an address. */
        public enum Action {
            LIST, KILL, KILL_ONE
        }
    }

    /** {@code SENTINEL}. */
    enum Sentinel implements NodeRequest {
        MASTERS, MASTER, MASTER_ADDRESS, REPLICAS, SENTINELS, MYID;

        /** Clients know every cluster by this name, the default of Sentinel. */
        public static final String MASTER_NAME = "mymaster";
        /** The channels of Sentinel that libraries ask for, also in the spellings of node-redis. */
        private static final Pattern EVENTS = Pattern.compile("switch-master|([-+]|\\[-\\+])"
            + "(switch-master|[so]down|slave|sentinel|reboot|failover-end|(slave|replica)-reconf-done)");

        public static boolean isEvent(String channel) {
            return EVENTS.matcher(channel).matches();
        }
    }

    /** {@code SUBSCRIBE} or {@code PSUBSCRIBE}. */
    record Subscribe(boolean patterns, List<String> names) implements NodeRequest {
        /** Tells whether the client asks for events of Sentinel only, which need neither a leader nor a right. */
        public boolean isForEvents() {
            return names.stream().allMatch(Sentinel::isEvent);
        }
    }

    /** {@code UNSUBSCRIBE} or {@code PUNSUBSCRIBE}; without names, from all. */
    record Unsubscribe(boolean patterns, List<String> names) implements NodeRequest {
    }

    /** {@code PUBSUB}. */
    record PubSub(Question question, List<String> names) implements NodeRequest {
        /** Names the subcommand. */
        public enum Question { CHANNELS, NUMSUB, NUMPAT }
    }
}
