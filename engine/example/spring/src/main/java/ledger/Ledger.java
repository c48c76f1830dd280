package ledger;

import java.nio.file.Path;
import java.time.Instant;

import io.balsa.monitor.MicrometerMetrics;
import io.balsa.monitor.Monitor;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Runs one member in a Spring Boot service, and reports its health and metrics through the actuator. */
@SpringBootApplication
@EnableConfigurationProperties({Member.class, KeyLimits.class})
public class Ledger {
    public static void main(String[] args) {
        SpringApplication.run(Ledger.class, args);
    }

    /** Spring closes the node after the web server: commands under way finish, and another member takes the lead. */
    @Bean
    LedgerNode node(Member member) {
        final LedgerNode node = new LedgerNode(member.builderAt(Instant.now()));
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
