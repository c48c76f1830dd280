package io.balsa.aeron;

import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * Gives drivers the real clock without its stalls, so a pause of the test's thread breaks no connection. A test that
 * wants a pause skips time.
 */
class TestClock implements NanoClock, EpochClock, EmbeddedAeron.Tuning {
    private static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private long realNs = System.nanoTime();
    private long nowNs = realNs;

    synchronized void skip(long nanoseconds) {
        nowNs += nanoseconds;
    }

    @Override
    public synchronized long nanoTime() {
        final long stepNs = System.nanoTime() - realNs;
        realNs += stepNs;
        nowNs += Math.min(stepNs, MAX_STEP_NS);
        return nowNs;
    }

    @Override
    public long time() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime());
    }

    @Override
    public void apply(MediaDriver.Context driver, Aeron.Context client) {
        driver.nanoClock(this).epochClock(this);
        client.nanoClock(this).epochClock(this);
    }
}
