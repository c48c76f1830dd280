package io.balsa.benchmarks.rig.scenarios.links;

import java.io.IOException;
import java.util.Map;

import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.hosts.TcpStream;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.plan.Trial;
import org.HdrHistogram.Histogram;

/** Measures the limits of a link with one TCP stream: its round trip, its rate, and a snapshot's worth of bytes. */
final class TcpTrials implements Trials {
    private static final long UNLIMITED = Long.MAX_VALUE;

    private final Plan plan;
    private final Hosts hosts;
    private TcpStream stream;

    TcpTrials(Plan plan, Hosts hosts) {
        this.plan = plan;
        this.hosts = hosts;
    }

    @Override
    public void reset() {
        close();
    }

    @Override
    public void prepare(Trial trial, Link link) throws IOException {
        if (stream == null) {
            stream = new TcpStream(hosts);
        }
        stream.connect();
        if (trial == Trial.PIPELINED) {
            stream.send(UNLIMITED, plan.settleNs(trial, link));
        }
    }

    @Override
    public Map<String, Double> measure(Trial trial, Link link) throws Exception {
        if (trial == Trial.SNAPSHOT) {
            final int bytes = plan.hosts().stateBytes(link);
            return new LinkMeter(hosts, TcpStream.RECEIVER, stream::cpuNs).received(bytes, () -> {
                stream.connect();
                return stream.send(bytes, UNLIMITED);
            });
        }
        final LinkMeter meter = new LinkMeter(hosts, TcpStream.SENDER, stream::cpuNs);
        if (trial == Trial.PIPELINED) {
            return meter.sent(stream.send(UNLIMITED, plan.measureNs(trial)).bytes());
        }
        final Histogram roundTrips = new Histogram(3);
        final long untilNs = System.nanoTime() + plan.measureNs(trial) / 3;
        do {
            roundTrips.recordValue(stream.send(1, UNLIMITED).ns());
        } while (System.nanoTime() - untilNs < 0);
        final Map<String, Double> figures = meter.sent(roundTrips.getTotalCount());
        figures.putAll(LinkMeter.latencies(roundTrips, 1, 1));
        return figures;
    }

    @Override
    public void close() {
        if (stream != null) {
            stream.close();
            stream = null;
        }
    }
}
