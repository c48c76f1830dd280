package io.balsa.mapreduce;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import java.util.function.Predicate;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.balsa.mapreduce.task.SkippedRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds which packages of this module depend on which. */
@Tag("slow")
class PackagesTest {
    private static final JavaClasses MODULE = new ClassFileImporter()
        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
        .importPackages("io.balsa.mapreduce");
    private static final Predicate<JavaClass> FACADES = belongToAnyOf(MapReduce.class, Job.class, JobDefinition.class);

    /**
     * Callers know some types by packages to which they do not belong. {@link MapReduce}, {@link Job} and
     * {@link JobDefinition} need packages that need theirs, so each counts as a package of its own.
     * {@link SkippedRecord}, a part of {@link JobResult}, counts as one of the callers' package.
     */
    private static final SliceAssignment PACKAGES = new SliceAssignment() {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            return SliceIdentifier.of(FACADES.test(type) ? type.getName()
                : type.isEquivalentTo(SkippedRecord.class) ? MapReduce.class.getPackageName() : type.getPackageName());
        }

        @Override
        public String getDescription() {
            return "packages";
        }
    };

    @Test
    void noTwoPackagesNeedEachOther() {
        slices().assignedFrom(PACKAGES).should().beFreeOfCycles().check(MODULE);
    }
}
