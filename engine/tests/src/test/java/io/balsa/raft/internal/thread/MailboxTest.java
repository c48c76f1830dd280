package io.balsa.raft.internal.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

/** Each request is taken or refused exactly once, wherever the close falls. */
class MailboxTest {
    private final Queue<Integer> refused = new ConcurrentLinkedQueue<>();
    private Mailbox<Integer> mailbox = new Mailbox<>(refused::add);

    @Test
    void whatWaitsAtTheCloseAndWhatComesLaterIsRefused() {
        mailbox.post(1);
        mailbox.post(2);
        assertEquals(1, mailbox.poll());
        mailbox.close();
        mailbox.post(3);
        assertEquals(List.of(2, 3), List.copyOf(refused));
        assertTrue(mailbox.isEmpty());
    }

    @Test
    void aWholeCloseJustBeforeTheAddLosesNothing() {
        mailbox = new Mailbox<>(new ConcurrentLinkedQueue<>() {
            @Override
            public boolean add(Integer request) {
                mailbox.close();
                return super.add(request);
            }
        }, refused::add);
        mailbox.post(1);
        assertEquals(List.of(1), List.copyOf(refused));
    }

    @Test
    void aWholePostJustAfterTheLastPollLosesNothing() {
        mailbox = new Mailbox<>(new ConcurrentLinkedQueue<>() {
            private boolean posted;

            @Override
            public Integer poll() {
                final Integer request = super.poll();
                if (!posted) {
                    posted = true;
                    mailbox.post(1);
                }
                return request;
            }
        }, refused::add);
        mailbox.close();
        assertEquals(List.of(1), List.copyOf(refused));
    }

    @Test
    void threadsThatRaceWithTheCloseAreAllAnswered() throws InterruptedException {
        final int each = 20_000;
        final List<Thread> callers = IntStream.range(0, 4).mapToObj(caller -> Thread.ofPlatform()
            .start(() -> IntStream.range(caller * each, (caller + 1) * each).forEach(mailbox::post))).toList();
        final List<Integer> answered = new ArrayList<>();
        while (answered.size() < each) {
            final Integer request = mailbox.poll();
            if (request != null) {
                answered.add(request);
            }
        }
        mailbox.close();
        for (final Thread caller : callers) {
            caller.join();
        }
        answered.addAll(refused);
        Collections.sort(answered);
        assertEquals(IntStream.range(0, 4 * each).boxed().toList(), answered);
    }
}
