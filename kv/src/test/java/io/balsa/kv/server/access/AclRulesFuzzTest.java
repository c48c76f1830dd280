package io.balsa.kv.server.access;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.balsa.kv.ManualClock;
import io.balsa.kv.server.Protection;
import io.balsa.kv.store.Commands;
import io.balsa.kv.store.User;
import io.balsa.kv.store.Users;
import io.balsa.kv.store.UsersChange;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applies changed rules of {@code ACL SETUSER}. */
@Tag("fuzz")
class AclRulesFuzzTest {
    @Test
    void everyUserThatRulesMakeCanBeReadFromTheLog() {
        final PasswordChecks checks =
            new PasswordChecks(new Protection.Costs(1, Duration.ZERO, Duration.ZERO), new SplittableRandom(1));
        Fuzzer.of("acl-rules", input -> {
            final List<String> rules = List.of(new String(input, StandardCharsets.ISO_8859_1).split(" ", -1));
            final User user = AclRules.apply(Users.INITIAL.blank("ann"), rules, checks,
                ManualClock.patientDeadlineNs());
            final UsersChange change = new UsersChange(0, List.of(user), List.of());
            assertEquals(change, assertDoesNotThrow(() -> UsersChange.of(change.bytes())));
            return true;
        }).refusal(IllegalArgumentException.class, "Error in ACL SETUSER modifier")
            .words(" >a", " <a", " reset", " nopass", " -@all", " +@admin", " ").allocates(128 << 10, 1024)
            .run(Stream.of("on >a ~* +@read", "nopass allcommands -@write off").map(Commands::bytes).toList(), 500);
    }
}
