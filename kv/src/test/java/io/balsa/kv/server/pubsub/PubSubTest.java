package io.balsa.kv.server.pubsub;

import static io.balsa.kv.server.GuardedNodes.FOLLOWER;
import static io.balsa.kv.server.GuardedNodes.LEADER;
import static io.balsa.kv.server.GuardedNodes.ask;
import static io.balsa.kv.server.GuardedNodes.assertStarts;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.kv.resp.Call;
import io.balsa.kv.server.GuardedNodes;
import io.balsa.kv.server.RespSocket;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Commands;
import io.balsa.kv.store.KvStateMachine;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Publishes through the log to subscribers at the leader and at a follower. */
@Tag("system")
class PubSubTest {
    private final GuardedNodes nodes = new GuardedNodes(GuardedNodes.keyed(GuardedNodes.CHEAP));
    private RespSocket publisher;
    private RespSocket reader;

    @BeforeEach
    void connect() throws IOException {
        nodes.cluster.tellTime(1_000);
        publisher = nodes.client(LEADER);
        reader = nodes.client(FOLLOWER);
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    @Test
    void aSubscriberOfResp2GetsMessagesAndLittleElse() throws IOException {
        reader.raw("SUBSCRIBE news news\nPSUBSCRIBE n*\nPING\nINCR k\n").send();
        assertEquals("[[subscribe, news, 1], [subscribe, news, 1], [psubscribe, n*, 2], [pong, ]]",
            reader.read(4).toString());
        assertStarts("-ERR Can't execute 'incr'", reader.read());
        final RespSocket beside = nodes.client(FOLLOWER);
        beside.raw("PUBSUB CHANNELS\nPUBSUB NUMSUB news no\nPUBSUB NUMPAT\nPUBLISH news 1\n").send();
        assertEquals("[[news], [news, 1, no, 0], 1, 2]", beside.read(4).toString());
        assertEquals(0L, ask(publisher, "PUBLISH new 2"));
        reader.raw("UNSUBSCRIBE\nPUNSUBSCRIBE n*\nUNSUBSCRIBE\nINCR k\n").send();
        assertEquals("[[message, news, 1], [pmessage, n*, news, 1], [pmessage, n*, new, 2], [unsubscribe, news, 1], "
            + "[punsubscribe, n*, 0], [unsubscribe, absent, 0], 1]", reader.read(7).toString());
    }

    @Test
    void aSubscriberOfResp3GoesOnWithCommandsUntilResetEndsItsSubscriptions() throws IOException {
        ask(reader, "HELLO 3");
        assertEquals(">[subscribe, news, 1]", ask(reader, "SUBSCRIBE news"));
        assertEquals(1L, ask(reader, "PUBLISH news own"));
        assertEquals(">[message, news, own]", reader.read());
        assertEquals("+RESET", ask(reader, "RESET"));
        assertEquals(0L, ask(reader, "PUBLISH news more"));
        assertEquals("+PONG", ask(reader, "PING"));
    }

    @Test
    void aCostlyCountOfReceiversLeavesTheSocketLoop() throws IOException {
        final String channel = "n".repeat(500_000);
        final Channels channels = new Channels(nodes.cluster.machines.getFirst()::users, 1 << 20);
        final Subscriber subscriber = new Subscriber(channels, null, () -> {}, () -> {});
        channels.add(List.of(new Channels.Subscription(subscriber, true, "*nn", 0)));
        final Command publish =
            Command.call(Stream.of("PUBLISH", channel, "1").map(word -> word.getBytes(UTF_8)).toList());
        assertTrue(channels.counting(Slot.of(new Call.Update(publish))).takesTime());

        ask(reader, "PSUBSCRIBE *nn");
        assertEquals(1L, nodes.client(FOLLOWER).ask("PUBLISH", channel, "1"));
    }

    @Test
    void manyMessagesOfAllSizesComeInOrder() throws IOException {
        ask(reader, "SUBSCRIBE news");
        final List<String> bodies =
            IntStream.range(0, 2_000).mapToObj(i -> i + "x".repeat(i % 100 == 0 ? 300_000 : i)).toList();
        bodies.forEach(body -> publisher.add("PUBLISH", "news", body));
        publisher.send();
        for (final String body : bodies) {
            assertEquals(List.of("message", "news", body), reader.read());
        }
    }

    @Test
    void aSubscriberThatDoesNotReadIsClosedAndTheOthersGoOn() throws IOException {
        ask(nodes.client(FOLLOWER), "SUBSCRIBE news");
        ask(reader, "SUBSCRIBE news");
        final String body = "x".repeat(1_000_000);
        for (int i = 0; i < 40; i++) {
            publisher.ask("PUBLISH", "news", body);
            assertEquals(List.of("message", "news", body), reader.read());
        }
        assertEquals(List.of("news", 1L), ask(nodes.client(FOLLOWER), "PUBSUB NUMSUB news"));
    }

    @Test
    void aLaggingNodeDeliversOnlyWhatWasPublishedAfterTheSubscription() throws IOException {
        final long session = (Long) ask(publisher, "BALSA.OPEN");
        final KvStateMachine lagging = nodes.cluster.machines.get(FOLLOWER);
        nodes.holdFollowerBack();
        ask(publisher, "BALSA.DO " + session + " 1 0 PUBLISH news 1");
        ask(reader, "SUBSCRIBE news");
        for (int number = 1; number <= 2; number++) {
            final DirectBuffer entry = Commands.execute(session, number, 0,
                Command.call(Stream.of("PUBLISH", "news", "" + number).map(Commands::bytes).toList()));
            lagging.apply(nodes.cluster.applied() + number - 1, 1, entry, 0, entry.capacity());
        }
        assertEquals(List.of("message", "news", "2"), reader.read());
    }

    @Test
    void anInstalledSnapshotClosesTheSubscribers() throws IOException {
        ask(reader, "SUBSCRIBE news");
        final ByteArrayOutputStream state = new ByteArrayOutputStream();
        nodes.cluster.machines.get(LEADER).freeze().orElseThrow().writeTo(state);
        nodes.cluster.machines.get(FOLLOWER).restore(new ByteArrayInputStream(state.toByteArray()));
        assertEquals("closed", reader.read());
    }

    @Test
    void aUserThatLosesTheReadRightGetsNoFurtherMessage() throws IOException {
        final RespSocket admin = nodes.lock();
        final RespSocket shop = nodes.login(FOLLOWER, "shop");
        assertEquals(List.of("subscribe", "news", 1L), ask(shop, "SUBSCRIBE news"));
        admin.raw("ACL SETUSER shop -@read\nPUBLISH news secret\n").send();
        assertEquals("closed", shop.read());
        final RespSocket again = nodes.login(FOLLOWER, "shop");
        for (final String request : List.of("SUBSCRIBE +switch-master news", "PSUBSCRIBE *", "PUBSUB CHANNELS")) {
            assertStarts("-NOPERM", ask(again, request));
        }
        assertEquals(List.of("subscribe", "+switch-master", 1L), ask(again, "SUBSCRIBE +switch-master"));
    }

    @Test
    void aClientCannotPublishAnEventOfSentinel() throws IOException {
        ask(reader, "PSUBSCRIBE *");
        ask(publisher, "PUBLISH +switch-master elsewhere");
        ask(publisher, "PUBLISH news 1");
        assertEquals(List.of("pmessage", "*", "news", "1"), reader.read());
    }

    @Test
    void subscriptionsTakeBoundedMemory() throws IOException {
        assertStarts("-OVERLOADED", reader.ask(Stream.concat(Stream.of("SUBSCRIBE"),
            IntStream.range(0, 65_000).mapToObj(i -> "news-" + i)).toArray(String[]::new)));
        assertEquals(List.of("subscribe", "news", 1L), ask(reader, "SUBSCRIBE news"));
    }
}
