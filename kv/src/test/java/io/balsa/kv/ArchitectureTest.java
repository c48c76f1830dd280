package io.balsa.kv;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/** Holds which package of this module may depend on which. */
class ArchitectureTest {
    private static final JavaClasses KV = new ClassFileImporter()
        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
        .importPackages("io.balsa.kv");

    @Test
    void noTwoPackagesNeedEachOther() {
        slices().matching("io.balsa.(**)").should().beFreeOfCycles().check(KV);
    }

    @Test
    void eachPackageNeedsOnlyThoseBelowIt() {
        layeredArchitecture().consideringOnlyDependenciesInLayers()
            .layer("cli").definedBy("io.balsa.kv.cli")
            .layer("kv").definedBy("io.balsa.kv")
            .layer("client").definedBy("io.balsa.kv.client")
            .layer("server").definedBy("io.balsa.kv.server")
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
