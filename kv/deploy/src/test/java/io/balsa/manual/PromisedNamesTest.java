package io.balsa.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.balsa.harness.IntendedBreak;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Resolves the names that the last release's manual shows, as {@code .ci/promised/names} lists them. It reads class
 * files, since reflection would need the optional libraries in their signatures.
 */
@Tag("slow")
class PromisedNamesTest {
    private static final String ABSTRACT = " abstract";
    private static final List<String> LIBRARIES = List.of("engine", "engine/testkit", "engine/node", "engine/typed",
        "engine/client", "engine/monitor", "log-mmap", "transport-aeron", "kv", "mapreduce");

    /** Stands for a type of the API. */
    public interface Shown extends Inherited {
        void required();

        void added();

        default void optional(byte[] bytes, Hidden hidden) {
            required();
        }
    }

    /** Stands for a type to which a member has moved. */
    public interface Inherited {
        int CONSTANT = 1;
    }

    record Hidden() {}

    @Test
    void onlyTheIntendedNamesAreBroken() throws IOException {
        final JavaClasses classes = new ClassFileImporter().importPaths(
            LIBRARIES.stream().map(module -> Page.ROOT.resolve(module).resolve("target/classes")).toList());
        final List<String> names =
            Page.read(Page.ROOT.resolve(".ci/promised/names")).lines().filter(line -> !line.startsWith("#")).toList();
        final Set<String> intended = IntendedBreak.all().stream().filter(IntendedBreak::isOfName)
            .map(IntendedBreak::subject).collect(Collectors.toCollection(TreeSet::new));
        assertEquals(intended, broken(names, classes),
            "the lines of .ci/promised/breaks must equal the names that are gone or newly abstract");
    }

    @Test
    void eachIntendedBreakHasItsUpgradeStep() throws IOException {
        for (final IntendedBreak each : IntendedBreak.all()) {
            assertTrue(Page.of(Page.ROOT.resolve("CHANGELOG.md")).anchors().contains(each.anchor()),
                () -> "CHANGELOG.md lacks the heading for " + each);
        }
    }

    @Test
    void theCheckFindsWhatIsGoneHiddenOrNewlyAbstract() {
        final String shown = Shown.class.getCanonicalName();
        final String hidden = Hidden.class.getCanonicalName();
        final List<String> names = List.of(shown, shown + "#CONSTANT", shown + "#required()" + ABSTRACT,
            shown + "#optional(byte[]," + hidden + ")", shown + "#optional()", hidden, "io.balsa.Gone");
        assertEquals(Set.of(shown + "#added()", shown + "#optional()", hidden, "io.balsa.Gone"),
            broken(names, new ClassFileImporter().importClasses(Shown.class, Inherited.class, Hidden.class)));
    }

    /** Returns the names that a program cannot use, and the methods that its own implementations would lack. */
    private static Set<String> broken(List<String> lines, JavaClasses classes) {
        final Set<String> broken =
            lines.stream().map(line -> line.replace(ABSTRACT, "")).collect(Collectors.toCollection(TreeSet::new));
        final List<JavaClass> types =
            classes.stream().filter(type -> isOpen(type) && broken.contains(nameOf(type))).toList();
        for (final JavaClass type : types) {
            broken.remove(nameOf(type));
            Stream.of(type.getAllFields(), type.getAllMethods(), type.getConstructors()).flatMap(Set::stream)
                .filter(PromisedNamesTest::isOpen).forEach(member -> broken.remove(nameOf(type, member)));
        }
        for (final JavaClass type : types) {
            type.getAllMethods().stream()
                .filter(method -> method.getModifiers().contains(JavaModifier.ABSTRACT)
                    && method.getOwner().getName().startsWith("io.balsa.") && isImplementable(type)
                    && !lines.contains(nameOf(type, method) + ABSTRACT))
                .map(method -> nameOf(method.getOwner(), method)).filter(name -> !lines.contains(name + ABSTRACT))
                .forEach(broken::add);
        }
        return broken;
    }

    private static boolean isImplementable(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.ABSTRACT) && !type.isEnum() && !type.reflect().isSealed();
    }

    private static boolean isOpen(HasModifiers part) {
        return part.getModifiers().contains(JavaModifier.PUBLIC)
            || part.getModifiers().contains(JavaModifier.PROTECTED);
    }

    private static String nameOf(JavaClass type) {
        return type.isArray() ? nameOf(type.getComponentType()) + "[]" : type.getName().replace('$', '.');
    }

    private static String nameOf(JavaClass type, JavaMember member) {
        final String parameters = member instanceof JavaCodeUnit code
            ? code.getRawParameterTypes().stream().map(PromisedNamesTest::nameOf)
                .collect(Collectors.joining(",", "(", ")"))
            : "";
        return nameOf(type) + "#" + member.getName() + parameters;
    }
}
