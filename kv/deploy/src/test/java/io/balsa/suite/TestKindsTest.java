package io.balsa.suite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.balsa.harness.Poll;
import io.balsa.harness.RealPart;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Tags;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Keeps real time out of {@code mvn verify}. It follows the calls of each test there through the test classes of its
 * module. It sees neither the product's own calls, nor those behind an interface.
 */
@Tag("slow")
class TestKindsTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern REAL_TIME = Pattern.compile(String.join("|",
        "java.lang.System.(nanoTime|currentTimeMillis)",
        "java.*(Thread.sleep|TimeUnit.sleep|LockSupport.parkNanos)",
        "java.net.\\w*Socket.<init>",
        "java.nio.channels.\\w*(Socket|Datagram)Channel.open",
        "java.lang.ProcessBuilder.start",
        "io.balsa.harness.(Launch.(run|start|succeeds)|Children.start|Poll.(await|awaitValue|until|first))",
        "io.balsa.raft.testkit.FreePorts.neighbours"));

    @ParameterizedTest
    @MethodSource("modules")
    void aTestInRealTimeIsMarked(String module) {
        final JavaClasses classes =
            new ClassFileImporter().importPath(ROOT.resolve(module).resolve("target/test-classes"));
        assertFalse(classes.isEmpty(), "the tests of " + module + " are not compiled; add -am to the command");
        final List<String> unmarked =
            classes.stream().filter(type -> !type.getModifiers().contains(JavaModifier.ABSTRACT))
                .flatMap(TestKindsTest::unmarkedTestsOf).sorted().toList();
        assertTrue(unmarked.isEmpty(), () -> "give these tests the tag \"system\":\n" + String.join("\n", unmarked));
    }

    @Test
    void theRuleFollowsCallsAndRespectsMarks() {
        assertEquals(List.of("Sample.fuzzes uses Poll.await in Sample", "Sample.waits uses Poll.await in Sample"),
            unmarkedTestsOf(new ClassFileImporter().importClass(Sample.class)).sorted().toList());
    }

    /** Returns the modules with tests that are built without a profile, and the rig under {@code -Prig}. */
    static Stream<String> modules() throws IOException {
        final String pom = Files.readString(ROOT.resolve("pom.xml"));
        final Stream<String> always = Pattern.compile("(?m)^ *<module>(.*)</module>").matcher(pom).results()
            .map(module -> module.group(1))
            .filter(module -> Files.isDirectory(ROOT.resolve(module).resolve("src/test/java")));
        return Boolean.getBoolean("rig.built") ? Stream.concat(always, Stream.of("benchmarks/rig")) : always;
    }

    private static Stream<String> unmarkedTestsOf(JavaClass type) {
        if (isMarkedClass(type)) {
            return Stream.empty();
        }
        final List<JavaCodeUnit> setUp = new ArrayList<>(type.getAllConstructors());
        type.getAllMethods().stream()
            .filter(method -> method.isAnnotatedWith(BeforeEach.class) || method.isAnnotatedWith(BeforeAll.class))
            .forEach(setUp::add);
        return type.getAllMethods().stream().filter(method -> isTest(method) && !isMarked(method))
            .flatMap(test -> useOfRealTime(List.of(test)).or(() -> useOfRealTime(setUp)).stream()
                .map(use -> type.getSimpleName() + "." + test.getName() + " uses " + use));
    }

    private static Optional<String> useOfRealTime(Collection<JavaCodeUnit> entries) {
        final Set<JavaCodeUnit> seen = new HashSet<>(entries);
        final Deque<JavaCodeUnit> open = new ArrayDeque<>(entries);
        while (!open.isEmpty()) {
            for (final JavaAccess<?> access : open.remove().getAccessesFromSelf()) {
                if (access.getTarget() instanceof CodeUnitAccessTarget target) {
                    if (REAL_TIME.matcher(target.getOwner().getName() + "." + target.getName()).matches()) {
                        return Optional.of(target.getOwner().getSimpleName() + "." + target.getName() + " in "
                            + access.getOriginOwner().getSimpleName());
                    }
                    target.resolveMember().filter(seen::add).ifPresent(open::add);
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isTest(JavaMethod method) {
        return Stream.of(Test.class, ParameterizedTest.class, RepeatedTest.class, TestFactory.class)
            .anyMatch(method::isAnnotatedWith);
    }

    private static boolean isMarkedClass(JavaClass type) {
        final boolean isInner = type.isInnerClass() && type.isMemberClass();
        return type.getClassHierarchy().stream().anyMatch(TestKindsTest::isMarked)
            || isInner && isMarkedClass(type.getEnclosingClass().orElseThrow());
    }

    /** Returns whether the test is a real part, or has a tag that moves it to a profile, as all but "fuzz" do. */
    private static boolean isMarked(HasAnnotations<?> test) {
        return test.isAnnotatedWith(RealPart.class) || test.isAnnotatedWith(Tags.class)
            || test.tryGetAnnotationOfType(Tag.class).filter(tag -> !tag.value().equals("fuzz")).isPresent();
    }

    /** Holds tests for the rule to judge. It is abstract, so they never run. */
    abstract static class Sample {
        @Test
        void waits() {
            Stream.of("a leader").forEach(event -> await(event));
        }

        @Test
        @Tag("fuzz")
        void fuzzes() {
            await("a leader");
        }

        @Test
        @Tag("system")
        void isTagged() {
            await("a leader");
        }

        @Test
        @RealPart("a wait")
        void proves() {
            await("a leader");
        }

        private static void await(String event) {
            Poll.await(event, () -> true);
        }
    }
}
