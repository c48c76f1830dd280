package io.balsa.aeron;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.harness.Poll;

/** Makes links that keep their connections and their messages, however long one of their threads stalls. */
class PatientLinks implements EmbeddedAeron.Tuning {
    @Override
    public void apply(MediaDriver.Context driver, Aeron.Context client) {
        driver.imageLivenessTimeoutNs(Poll.NEVER.toNanos()).publicationConnectionTimeoutNs(Poll.NEVER.toNanos());
    }

    @Override
    public long giveUpNs() {
        return Poll.NEVER.toNanos();
    }
}
