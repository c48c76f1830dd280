package io.balsa.aeron;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;

import io.balsa.aeron.internal.driver.EmbeddedAeron;
import org.junit.jupiter.api.Test;

/** A named transport says which member it belongs to. */
class TransportThreadsTest {
    @Test
    void aWarningBeginsWithTheNameAndIsWrittenByAnotherThread() throws Exception {
        final Logger logger = Logger.getLogger(AeronTransport.class.getName());
        final CompletableFuture<String> said = new CompletableFuture<>();
        logger.setFilter(line -> !line.getMessage().endsWith("is silent")
            || !said.complete(Thread.currentThread().getName() + " " + line.getMessage()));
        try {
            EmbeddedAeron.Tuning.named("orders-0").threads().warn("node 1 is silent");
            assertEquals("balsa-logging orders-0: node 1 is silent", said.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        } finally {
            logger.setFilter(null);
        }
    }
}
