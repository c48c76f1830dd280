package io.balsa.mmap;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import java.util.List;
import java.util.stream.Stream;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.balsa.mmap.internal.disk.ChronicleLibrary;
import io.balsa.mmap.internal.writer.Journal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds the order of this module's packages, which the page of {@code io.balsa.mmap.internal} lists. */
@Tag("slow")
class ArchitectureTest {
    private static final String API = "io.balsa.mmap";
    private static final String TOOLS = API + ".shared.tools";
    /** From the bottom up: what other modules share, {@code Pace}, the generated codecs, and the internal layers. */
    private static final List<String> LAYERS = Stream.of("shared", "snapshot", "record", "internal", "internal.disk",
        "internal.snapshot", "internal.segment", "internal.tail", "internal.directory", "internal.recovery",
        "internal.writer", "internal.log").map(name -> API + "." + name).toList();
    private static final JavaClasses MODULE =
        new ClassFileImporter().importUrl(MmapStorage.class.getProtectionDomain().getCodeSource().getLocation());

    @Test
    void everyPackageHasItsPlace() {
        classes().that().resideOutsideOfPackages(API, TOOLS).should()
            .resideInAnyPackage(LAYERS.toArray(String[]::new)).check(MODULE);
    }

    @Test
    void aLayerUsesOnlyLowerOnes() {
        for (int i = 1; i < LAYERS.size(); i++) {
            noClasses().that().resideInAnyPackage(LAYERS.subList(0, i).toArray(String[]::new)).should()
                .dependOnClassesThat().resideInAPackage(LAYERS.get(i)).check(MODULE);
        }
    }

    @Test
    void theLayersKnowOnlyTheSettingsOfTheApi() {
        final DescribedPredicate<JavaClass> settings = belongToAnyOf(MmapConfig.class, SnapshotPace.class);
        noClasses().that().resideOutsideOfPackages(API, TOOLS).should()
            .dependOnClassesThat(resideInAnyPackage(API, TOOLS).and(not(settings))).check(MODULE);
        noClasses().that(settings).should().dependOnClassesThat().resideInAPackage(API + ".internal..").check(MODULE);
    }

    @Test
    void theTopPackageHoldsOnlyTheApi() {
        classes().that().resideInAPackage(API).and().areTopLevelClasses().and().doNotHaveSimpleName("package-info")
            .should().bePublic().check(MODULE);
    }

    @Test
    void twoClassesKnowChronicle() {
        noClasses().that(not(belongToAnyOf(Journal.class, ChronicleLibrary.class))).should()
            .dependOnClassesThat().resideInAPackage("net.openhft..").check(MODULE);
    }
}
