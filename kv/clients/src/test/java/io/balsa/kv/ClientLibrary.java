package io.balsa.kv;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

import io.balsa.harness.Child;
import io.balsa.harness.Launch;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.ClientOptions.DisconnectedBehavior;
import io.lettuce.core.RedisClient;
import org.redisson.Redisson;
import org.redisson.api.RScript;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.BaseConfig;
import org.redisson.config.Config;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.UnifiedJedis;

/** Connects each library with its defaults, or with the options that docs/clients.md gives. */
enum ClientLibrary {
    JEDIS, LETTUCE, REDISSON, REDISSON_SCRIPT, REDIS_PY, IOREDIS, NODE_REDIS;

    private static final String HOST = "127.0.0.1";
    private static final String MASTER = "mymaster";

    /**
     * Says how to connect.
     *
     * @param sentinel whether the ports are asked for the leader; otherwise the first one is used
     * @param once     whether the library is told to send no command again
     */
    record Setup(List<Integer> ports, boolean sentinel, boolean once) {
        List<String> arguments(String... first) {
            final List<String> words = new ArrayList<>(List.of(first));
            words.addAll(List.of(sentinel ? "sentinel" : "node", once ? "once" : "defaults"));
            ports.forEach(port -> words.add(port.toString()));
            return words;
        }
    }

    /** Sends INCR through a library, and throws a {@link RuntimeException} where that reports an error. */
    record Counter(ToLongFunction<String> incr, Runnable shutdown) implements AutoCloseable {
        long increment(String key) {
            return incr.applyAsLong(key);
        }

        @Override
        public void close() {
            shutdown.run();
        }
    }

    Counter connect(Setup setup) throws IOException, InterruptedException {
        return switch (this) {
            case JEDIS -> jedis(setup);
            case LETTUCE -> lettuce(setup);
            case REDISSON, REDISSON_SCRIPT -> redisson(setup);
            case REDIS_PY -> script(Interpreters.python("counter.py", setup.arguments()));
            case IOREDIS -> script(Interpreters.node("counter.js", setup.arguments("ioredis")));
            case NODE_REDIS -> script(Interpreters.node("counter.js", setup.arguments("node-redis")));
        };
    }

    private static Counter jedis(Setup setup) {
        final Set<HostAndPort> nodes =
            setup.ports.stream().map(port -> new HostAndPort(HOST, port)).collect(Collectors.toSet());
        final UnifiedJedis client =
            setup.sentinel ? RedisSentinelClient.builder().masterName(MASTER).sentinels(nodes).build()
                : redis.clients.jedis.RedisClient.create(HOST, setup.ports.getFirst());
        return new Counter(client::incr, client::close);
    }

    private static Counter lettuce(Setup setup) {
        final String nodes = setup.ports.stream().map(port -> HOST + ":" + port).collect(Collectors.joining(","));
        final RedisClient client =
            RedisClient.create(setup.sentinel ? "redis-sentinel://" + nodes + "#" + MASTER : "redis://" + nodes);
        if (setup.once) {
            client
                .setOptions(ClientOptions.builder().disconnectedBehavior(DisconnectedBehavior.REJECT_COMMANDS).build());
        }
        return new Counter(client.connect().sync()::incr, client::shutdown);
    }

    /** Redisson treats INCR and scripts differently, so both are tried. */
    private Counter redisson(Setup setup) {
        final String[] nodes = setup.ports.stream().map(port -> "redis://" + HOST + ":" + port).toArray(String[]::new);
        final Config config = new Config();
        final BaseConfig<?> servers = !setup.sentinel ? config.useSingleServer().setAddress(nodes[0])
            : config.useSentinelServers().setMasterName(MASTER).addSentinelAddress(nodes)
                .setCheckSentinelsList(nodes.length > 1);
        if (setup.once) {
            servers.setRetryAttempts(0);
        }
        final RedissonClient client = Redisson.create(config);
        return new Counter(key -> this == REDISSON ? client.getAtomicLong(key).incrementAndGet()
            : client.getScript(StringCodec.INSTANCE).<Long>eval(RScript.Mode.READ_WRITE,
                "return redis.call('incr', KEYS[1])", RScript.ReturnType.LONG, List.of(key)),
            client::shutdown);
    }

    private static Counter script(Launch launch) throws IOException {
        final Child process = launch.start();
        return new Counter(key -> {
            try {
                process.send(key);
                final String line = process.output().readLine();
                if (line == null || !line.matches("\\d+")) {
                    throw new IllegalStateException(line == null ? launch + " has ended; see stderr" : line);
                }
                return Long.parseLong(line);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }, process::close);
    }
}
