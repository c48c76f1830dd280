package io.balsa.raft.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

/** Compares the queue with a scan of all members, while members are woken before, in and after their visits. */
class VisitQueueTest {
    @Test
    void yieldsExactlyTheMembersThatAreDue() {
        final SplittableRandom random = new SplittableRandom(1);
        final VisitQueue queue = new VisitQueue();
        final List<Visits> members = Stream.generate(() -> new Visits(queue::post, () -> {})).limit(100).toList();
        final List<Visits> underWay = new ArrayList<>();
        members.forEach(queue::post);
        for (long nowNs = 0; nowNs < 2_000; nowNs++) {
            members.get(random.nextInt(members.size())).wake();
            while (underWay.size() > 10) {
                underWay.remove(random.nextInt(underWay.size())).end(nowNs, random.nextInt(200));
            }
            queue.collect(nowNs);
            while (queue.firstDueNs() <= nowNs) {
                underWay.add(queue.removeFirst());
                assertTrue(underWay.getLast().begin(nowNs));
            }
            assertEquals(members.stream().mapToLong(Visits::dueNs).min().orElseThrow(), queue.firstDueNs());
        }
    }
}
