package ledger;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

import io.balsa.monitor.MicrometerMetrics;
import io.balsa.monitor.Monitor;
import io.balsa.node.BalsaNode;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Runs one member in a Spring Boot service, and reports its health and metrics through the actuator. */
@SpringBootApplication
@EnableConfigurationProperties({Ledger.Member.class, KeyLimits.class})
public class Ledger {
    /** Holds the settings; {@code firstStart} is true only when the whole group is new. */
    @ConfigurationProperties("ledger")
    record Member(int id, Map<Integer, String> members, String dir, boolean firstStart) {
        Member {
            Objects.requireNonNull(dir, "name the member's directory in ledger.dir");
        }
    }

    public static void main(String[] args) {
        SpringApplication.run(Ledger.class, args);
    }

    /** Spring closes the node after the web server: commands under way finish, and another member takes the lead. */
    @Bean
    LedgerNode node(Member member) {
        final LedgerNode node = new LedgerNode(BalsaNode.of(member.id(), member.members(), Path.of(member.dir()))
            .cluster("ledger").bootstrap(member.firstStart()));
        // The place to start work that one member does for the group.
        node.raft().addLeaderListener(
            term -> LoggerFactory.getLogger(Ledger.class).info("leads in term {}, and its state is current", term));
        return node;
    }

    @Bean
    Monitor monitor(Member member, LedgerNode node) {
        return Monitor.of(node.raft()).directory(Path.of(member.dir())).start();
    }

    @Bean
    MicrometerMetrics raftMetrics(Monitor monitor) {
        return new MicrometerMetrics(monitor, "group", "ledger");
    }

    /** Is down once the member has stopped by itself, as on a failed disk: the service needs a restart. */
    @Bean
    HealthIndicator memberLive(Monitor monitor) {
        return () -> health(monitor.health().live(), monitor);
    }

    /** Is down while the member cannot serve, as without a majority: requests belong elsewhere. */
    @Bean
    HealthIndicator memberReady(Monitor monitor) {
        return () -> health(monitor.health().ready(), monitor);
    }

    private static Health health(boolean up, Monitor monitor) {
        return (up ? Health.up() : Health.down()).withDetail("reason", monitor.health().reason()).build();
    }
}
