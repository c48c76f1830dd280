package io.balsa.monitor;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class OwnMetricTest {
    private static final class Shop implements StateMachine<Long> {
        volatile long openOrders;
        private long orders;

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            openOrders = ++orders;
            return orders;
        }
    }

    @Test
    void theExampleOfTheManualShowsANumberOfTheState(@TempDir Path dir) {
        final Shop shop = new Shop();
        try (Watched one = Watched.alone(dir, shop, true).ready()) {
            final RaftNode<?> node = one.node();
            Monitor monitor = Monitor.of(node)
                .metrics(sink -> sink.gauge("shop_open_orders", "Orders that are not yet shipped.", shop.openOrders))
                .start();
            try (monitor) {
                node.propose(new byte[1], PATIENCE);
                final PrometheusText text = new PrometheusText();
                monitor.collect(text);
                assertTrue(text.toString().lines().anyMatch("shop_open_orders 1"::equals), text::toString);
            }
        }
    }
}
