package io.balsa.kv;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.balsa.kv.server.RespServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds which package of this module may depend on which. */
@Tag("slow")
class ArchitectureTest {
    private static final JavaClasses KV =
        new ClassFileImporter().importUrl(RespServer.class.getProtectionDomain().getCodeSource().getLocation());
    private static final String SERVER = "io.balsa.kv.server";
    /** From the bottom up. The types beside {@link RespServer} come first, and that class last. */
    private static final List<String> SERVER_LAYERS =
        List.of("", ".net", ".route", ".forward", ".script", ".pipeline", ".access", ".admin", ".pubsub",
            ".connection");

    @Test
    void noTwoPackagesNeedEachOther() {
        slices().matching("io.balsa.(**)").should().beFreeOfCycles()
            .check(KV.that(not(belongToAnyOf(RespServer.class)))); // it stands above the packages that it wires
    }

    @Test
    void eachLayerOfTheServerNeedsOnlyThoseBeforeIt() {
        final List<String> wrong = KV.stream().filter(ArchitectureTest::isOfServer)
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .filter(tie -> isOfServer(tie.getTargetClass())
                && layer(tie.getOriginClass()) < layer(tie.getTargetClass()))
            .map(Dependency::getDescription).toList();
        assertEquals(List.of(), wrong);
    }

    /** The other direction is against the order of the layers. Only the pipeline brings the two together. */
    @Test
    void scriptsKnowNothingOfForwarding() {
        noClasses().that().resideInAPackage(SERVER + ".script")
            .should().dependOnClassesThat().resideInAPackage(SERVER + ".forward").check(KV);
    }

    @Test
    void otherPackagesUseTheServerThroughItsTop() {
        noClasses().that().resideOutsideOfPackage(SERVER + "..")
            .should().dependOnClassesThat().resideInAPackage(SERVER + ".*").check(KV);
    }

    @Test
    void noTwoClassesOfTheServerNeedEachOther() {
        slices().assignedFrom(new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return isOfServer(type) ? SliceIdentifier.of(outermost(type)) : SliceIdentifier.ignore();
            }

            @Override
            public String getDescription() {
                return "the server's classes, each with its nested ones";
            }
        }).should().beFreeOfCycles().check(KV);
    }

    private static boolean isOfServer(JavaClass type) {
        return type.getPackageName().startsWith(SERVER);
    }

    private static String outermost(JavaClass type) {
        return type.getBaseComponentType().getName().replaceFirst("\\$.*", "");
    }

    private static int layer(JavaClass type) {
        if (outermost(type).equals(RespServer.class.getName())) {
            return SERVER_LAYERS.size();
        }
        final int layer = SERVER_LAYERS.indexOf(type.getPackageName().substring(SERVER.length()));
        assertTrue(layer >= 0, () -> type.getPackageName() + " has no place in SERVER_LAYERS");
        return layer;
    }

    @Test
    void eachPackageNeedsOnlyThoseBelowIt() {
        layeredArchitecture().consideringOnlyDependenciesInLayers()
            .layer("cli").definedBy("io.balsa.kv.cli")
            .layer("kv").definedBy("io.balsa.kv")
            .layer("client").definedBy("io.balsa.kv.client")
            .layer("server").definedBy("io.balsa.kv.server..")
            .layer("resp").definedBy("io.balsa.kv.resp")
            .layer("store").definedBy("io.balsa.kv.store", "io.balsa.kv.wire")
            .layer("script").definedBy("io.balsa.kv.script..")
            .layer("command").definedBy("io.balsa.kv.command..")
            .layer("data").definedBy("io.balsa.kv.data")
            .whereLayer("cli").mayNotBeAccessedByAnyLayer()
            .whereLayer("kv").mayOnlyBeAccessedByLayers("cli")
            .whereLayer("client").mayOnlyBeAccessedByLayers("kv")
            .whereLayer("server").mayOnlyBeAccessedByLayers("kv")
            .whereLayer("data").mayNotAccessAnyLayer()
            .whereLayer("command").mayOnlyAccessLayers("data")
            .whereLayer("script").mayOnlyAccessLayers("command", "data")
            .whereLayer("store").mayOnlyAccessLayers("script", "command", "data")
            .whereLayer("resp").mayOnlyAccessLayers("store", "command", "data")
            .check(KV);
    }
}
