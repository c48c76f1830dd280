package io.balsa.raft.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.balsa.raft.internal.thread.Mailbox;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks in the compiled classes that {@link DutyCycle} wakes each part in time, and stops it at a close. A <i>part</i>
 * is a class of the core or the runtime that the cycle holds through a chain of final fields. The checks show that
 * a call exists, and leave its result to the part's own tests.
 */
@Tag("slow")
final class LoopPartsTest {
    /** The parts that get the time in each cycle, and why the loop may sleep without asking them. */
    private static final Map<String, String> NEVER_DUE = Map.ofEntries(
        Map.entry("Attendance", "runs only in the cycle of a tick"),
        Map.entry("Backlog", "only measures"),
        Map.entry("FirstState", "leaves the steps that only time makes due to a tick"),
        Map.entry("FloorRaise", "may repeat an attempt a tick late"),
        Map.entry("HandshakeTimers", "has its deadline in Links.handshakeDueNs"),
        Map.entry("Inbox", "acts only on frames"),
        Map.entry("MemberMemory", "may release idle buffers a tick late"),
        Map.entry("NodeEvents", "only dates its events"),
        Map.entry("PeerMeters", "only measures"),
        Map.entry("Registrar", "acts between ticks only on what a message has brought"),
        Map.entry("Snapshots", "may begin a postponed write a tick late"),
        Map.entry("Stalls", "decides at a tick"),
        Map.entry("StartCheck", "counts in election timeouts, for which ticks suffice"),
        Map.entry("StopSnapshot", "leaves the time limit to the stopping thread"));

    /** The parts and methods that {@code answerAll} leaves out, and why no caller waits for them. */
    private static final Map<String, String> NOT_STOPPED = Map.of(
        "ApplyCall", "only borrows the running query, which Looks.stop answers",
        "Barrier", "awaits a read of its own",
        "Checkpoints.stop", "waits for the disk, so closeState calls it after the answers",
        "FeedOrigin", "awaits a read of its own",
        "PeerChanges", "holds only the requests of peers, whose futures Changes.stop completes",
        "SnapshotSender.stop", "ends the transfers of a former leader, which have no callers");

    private static final Pattern PART_PACKAGE =
        Pattern.compile("io\\.balsa\\.raft\\.(core|internal(?!\\.(host|scratch|thread)).*)");
    private static final Pattern DEADLINE = Pattern.compile("dueNs|.*DueNs|restNs|.*WaitedFor");
    private static final JavaClass CYCLE = new ClassFileImporter()
        .importUrl(DutyCycle.class.getProtectionDomain().getCodeSource().getLocation()).get(DutyCycle.class);
    private static final Set<JavaClass> PARTS = closure(CYCLE, LoopPartsTest::partsHeldBy);

    @Test
    void theWakeUpAsksEachPartThatCanBeDue() {
        final Set<JavaMethod> asked = closure(CYCLE.getMethod("restNs"), LoopPartsTest::callees);
        final Set<JavaClass> askedParts = ownersOf(asked.stream()
            .filter(method -> isDeadline(method) || method.getName().equals("areWaiting")));
        // A tick is always due, so the parts that only it runs need no deadline.
        final Stream<JavaMethod> steps = closure(CYCLE.getMethod("doWork", long.class),
            step -> step.getOwner().equals(CYCLE) && !step.getName().equals("onTick") ? callees(step) : Stream.empty())
            .stream().filter(step -> !step.getOwner().equals(CYCLE) && PARTS.contains(step.getOwner()));
        final Set<JavaClass> timed =
            ownersOf(steps.filter(step -> takesTime(step) || step.getOwner().tryGetMethod("areWaiting").isPresent()));

        assertOnly(NEVER_DUE, Stream.concat(
            timed.stream().filter(part -> !askedParts.contains(part)).map(JavaClass::getSimpleName),
            methodsOfParts().filter(method -> isDeadline(method) && !asked.contains(method)).map(LoopPartsTest::name)),
            "The loop may sleep while these have work. Ask each for its dueNs in DutyCycle.restOfPartsNs, or give the"
                + " reason against that in NEVER_DUE");
    }

    @Test
    void aCloseStopsEachPartThatHoldsCallers() {
        final Set<JavaMethod> called = closure(CYCLE.getMethod("answerAll"), LoopPartsTest::callees);
        final Set<JavaClass> stopped = ownersOf(called.stream().filter(LoopPartsTest::isStop));

        assertOnly(NOT_STOPPED, Stream.concat(
            PARTS.stream().filter(part -> holdsCallers(part) && !stopped.contains(part)).map(JavaClass::getSimpleName),
            methodsOfParts().filter(method -> isStop(method) && !called.contains(method)).map(LoopPartsTest::name)),
            "Callers of these may get no answer at a close. Call a stop method of each in DutyCycle.answerAll, or give"
                + " the reason against that in NOT_STOPPED");
    }

    private static void assertOnly(Map<String, String> exceptions, Stream<String> omitted, String advice) {
        final Set<String> names = omitted.collect(Collectors.toCollection(TreeSet::new));
        assertEquals(List.of(), names.stream().filter(name -> !exceptions.containsKey(name)).toList(), advice);
        assertEquals(new TreeSet<>(exceptions.keySet()), names, "Delete the exceptions that are no longer needed");
    }

    private static boolean isDeadline(JavaMethod method) {
        return DEADLINE.matcher(method.getName()).matches();
    }

    private static boolean isStop(JavaMethod method) {
        return method.getName().equals("stop");
    }

    private static boolean takesTime(JavaMethod method) {
        return Arrays.stream(method.reflect().getParameters()).anyMatch(one -> one.getName().matches(".*[nN]owNs"));
    }

    /** Returns whether the part has a mailbox, a future, or requests that have futures. */
    private static boolean holdsCallers(JavaClass part) {
        return typesInFields(part).anyMatch(type -> type.isEquivalentTo(Mailbox.class) || isFuture(type)
            || (isOfMember(type) && !PARTS.contains(type) && typesInFields(type).anyMatch(LoopPartsTest::isFuture)));
    }

    private static boolean isFuture(JavaClass type) {
        return type.isEquivalentTo(CompletableFuture.class);
    }

    private static Stream<JavaClass> typesInFields(JavaClass holder) {
        return holder.getFields().stream().flatMap(field -> field.getAllInvolvedRawTypes().stream());
    }

    private static Stream<JavaClass> partsHeldBy(JavaClass holder) {
        return Stream.concat(holder.getSubclasses().stream(), holder.getFields().stream()
            .filter(field -> field.getModifiers().contains(JavaModifier.FINAL)).flatMap(LoopPartsTest::typesOfOneValue))
            .filter(LoopPartsTest::isOfMember);
    }

    private static boolean isOfMember(JavaClass type) {
        return PART_PACKAGE.matcher(type.getPackageName()).matches();
    }

    /** Leaves out the elements of collections, which are a part's requests. */
    private static Stream<JavaClass> typesOfOneValue(JavaField field) {
        return field.getRawType().isEquivalentTo(Optional.class) ? field.getAllInvolvedRawTypes().stream()
            : Stream.of(field.getRawType());
    }

    private static Stream<JavaMethod> methodsOfParts() {
        return PARTS.stream().flatMap(part -> part.getMethods().stream())
            .filter(method -> !method.getModifiers().contains(JavaModifier.PRIVATE));
    }

    /** Returns the methods that this one calls or refers to, and those that override it. */
    private static Stream<JavaMethod> callees(JavaMethod method) {
        final Stream<JavaMethod> overriding = method.getOwner().getAllSubclasses().stream()
            .flatMap(type -> type.getMethods().stream()).filter(other -> other.getName().equals(method.getName())
                && other.getDescriptor().equals(method.getDescriptor()));
        return Stream.concat(overriding, Stream.concat(
            method.getMethodCallsFromSelf().stream().flatMap(call -> call.getTarget().resolveMember().stream()),
            method.getMethodReferencesFromSelf().stream().flatMap(use -> use.getTarget().resolveMember().stream())))
            .filter(callee -> callee.getOwner().getPackageName().startsWith("io.balsa"));
    }

    private static Set<JavaClass> ownersOf(Stream<JavaMethod> methods) {
        return methods.map(JavaMethod::getOwner).collect(Collectors.toSet());
    }

    private static String name(JavaMethod method) {
        return method.getOwner().getSimpleName() + "." + method.getName();
    }

    private static <T> Set<T> closure(T first, Function<T, Stream<T>> next) {
        final Set<T> found = new HashSet<>(Set.of(first));
        final Deque<T> open = new ArrayDeque<>(found);
        while (!open.isEmpty()) {
            next.apply(open.remove()).filter(found::add).forEach(open::add);
        }
        return found;
    }
}
